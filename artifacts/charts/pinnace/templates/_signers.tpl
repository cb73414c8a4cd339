{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{/*
Non-empty if the release has the default signer. An upgrade must not start to sign unasked, so "auto" keeps what the Service's annotation
records. "helm template" also reports an upgrade as an installation, but only an installation can use newly generated etcd certificates.
*/}}
{{- define "pinnace.defaultSigner" -}}
{{- if eq .Values.mode "standalone" }}
{{- if kindIs "bool" .Values.defaultSigner }}
{{- fail "defaultSigner requires aggregated mode: a standalone server has its default signers unless you set signersConfig" }}
{{- end }}
{{- else if kindIs "bool" .Values.defaultSigner }}
{{- if .Values.defaultSigner }}true{{ end }}
{{- else if join " " .Values.extraArgs | contains "--signers-config" }}
{{- else if .Release.IsUpgrade }}
{{- lookup "v1" "Service" .Release.Namespace "pinnace" | dig "metadata" "annotations" "pinnace.dev/default-signer" "" }}
{{- else if or (and (include "pinnace.bundledEtcd" .) .Values.etcd.generateCertificates) (lookup "v1" "Namespace" "" "kube-system") }}true
{{- end }}
{{- end }}

{{/* signersConfig as YAML, plus the default signer unless signersConfig already uses its name or the name of its authority. */}}
{{- define "pinnace.signersConfig" -}}
{{- $config := .Values.signersConfig | default dict | deepCopy }}
{{- $authorities := $config.authorities | default list }}
{{- $signers := $config.signers | default list }}
{{- $add := include "pinnace.defaultSigner" . }}
{{- range $authorities }}{{ if eq .name "pinnace-serving" }}{{ $add = "" }}{{ end }}{{ end }}
{{- range concat $signers ($config.podSigners | default list) }}
{{- if has .signerName (list "pinnace.dev/serving" "pinnace.dev/*") }}{{ $add = "" }}{{ end }}
{{- end }}
{{- if $add }}
{{- $usages := list "digital signature" "key encipherment" "server auth" }}
{{- $signer := dict "signerName" "pinnace.dev/serving" "authority" "pinnace-serving" "maxDuration" "90d" "usages" $usages }}
{{- if .Values.formerTakeover }}{{ $_ := set $signer "nativeRequests" true }}{{ end }}
{{- $_ := set $config "authorities" (append $authorities (dict "name" "pinnace-serving")) }}
{{- $_ = set $config "signers" (append $signers $signer) }}
{{- end }}
{{- with $config }}{{ toYaml . }}{{ end }}
{{- end }}
