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

{{/*
signersConfig as YAML, plus the default signer. An entry with that signer's name overrides single fields of it. A signersConfig that
defines the signer completely, or uses its CA for another signer, is left as it is.
*/}}
{{- define "pinnace.signersConfig" -}}
{{- $config := .Values.signersConfig | default dict | deepCopy }}
{{- $add := include "pinnace.defaultSigner" . }}
{{- $ownCA := false }}
{{- range $config.authorities }}{{ if eq .name "pinnace-serving" }}{{ $ownCA = true }}{{ end }}{{ end }}
{{- $overrides := dict }}
{{- $others := list }}
{{- range $config.signers }}
{{- if and (eq .signerName "pinnace.dev/serving") (or (not .authority) (and (eq .authority "pinnace-serving") (not $ownCA))) }}
{{- $overrides = . }}
{{- else }}
{{- $others = append $others . }}
{{- end }}
{{- end }}
{{- range concat $others ($config.podSigners | default list) }}
{{- if or (has .signerName (list "pinnace.dev/serving" "pinnace.dev/*")) (and $ownCA (eq (toString .authority) "pinnace-serving")) }}{{ $add = "" }}{{ end }}
{{- end }}
{{- if $add }}
{{- $usages := list "digital signature" "key encipherment" "server auth" }}
{{- $signer := dict "signerName" "pinnace.dev/serving" "authority" "pinnace-serving" "maxDuration" "90d" "usages" $usages }}
{{- if .Values.formerTakeover }}{{ $_ := set $signer "nativeRequests" true }}{{ end }}
{{- range $field, $value := $overrides }}{{ $_ := set $signer $field $value }}{{ end }}
{{- $_ := set $config "signers" (append $others $signer) }}
{{- if not $ownCA }}{{ $_ = set $config "authorities" (append ($config.authorities | default list) (dict "name" "pinnace-serving")) }}{{ end }}
{{- end }}
{{- with $config }}{{ toYaml . }}{{ end }}
{{- end }}

{{/* The names of the Secrets that hold the generated CAs, as a JSON list. */}}
{{- define "pinnace.caSecrets" -}}
{{- $secrets := list }}
{{- range (include "pinnace.signersConfig" . | fromYaml).authorities }}
{{- if not .certificateFile }}
{{- $secrets = append $secrets (print "pinnace-ca-" .name) }}
{{- end }}
{{- end }}
{{- toJson $secrets }}
{{- end }}
