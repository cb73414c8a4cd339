{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- /* Refuses ports and network settings with which the pods would not start, or could not be reached. */}}
{{- $securePort := include "pinnace.securePort" . }}
{{- if and (eq .Values.mode "standalone") (or .Values.hostNetwork (ne $securePort "7443")) }}
{{- fail "hostNetwork and securePort require aggregated mode: expose a standalone server with service.type" }}
{{- end }}
{{- range regexFindAll "--secure-port[= ][0-9]+" (join " " .Values.extraArgs) -1 }}
{{- if ne (regexFind "[0-9]+" .) $securePort }}
{{- fail "set securePort instead of --secure-port in extraArgs, so that the Service and the probes use that port too" }}
{{- end }}
{{- end }}

{{- $users := dict }}
{{- if .Values.hostNetwork }}
{{- $users = dict "10248" "the kubelet" "10250" "the kubelet" "10249" "kube-proxy" "10256" "kube-proxy" }}
{{- range $section := list "service" "crl" "acme" }}
{{- with (index $.Values $section).nodePort }}{{ $_ := set $users (int . | toString) (print $section ".nodePort") }}{{ end }}
{{- end }}
{{- end }}
{{- range include "pinnace.ports" . | fromYamlArray }}
{{- $number := int .number | toString }}
{{- if hasKey $users $number }}
{{- fail (printf "%s cannot be %s, because %s uses that port" .value $number (get $users $number)) }}
{{- end }}
{{- $_ := set $users $number .value }}
{{- end }}

{{- /* The rollout would stop a replica before Pod Security refuses its replacement. */}}
{{- if .Values.hostNetwork }}
{{- $label := "pod-security.kubernetes.io/enforce" }}
{{- $level := lookup "v1" "Namespace" "" .Release.Namespace | dig "metadata" "labels" $label "privileged" }}
{{- if ne $level "privileged" }}
{{- $command := printf "kubectl label namespace %s --overwrite %s=privileged" .Release.Namespace $label }}
{{- fail (printf "the namespace's Pod Security level %s forbids hostNetwork: run %s" $level $command) }}
{{- end }}
{{- end }}
