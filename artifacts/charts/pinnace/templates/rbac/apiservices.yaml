{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- $setsCABundle := and (ne .Values.mode "standalone") (not (include "pinnace.providedCertificate" .)) }}
{{- if or $setsCABundle (eq .Values.mode "takeover") }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "pinnace.metadata" (list $ "pinnace:apiservices") }}
rules:
{{- if $setsCABundle }}
- apiGroups: [apiregistration.k8s.io]
  resources: [apiservices]
  resourceNames:
  {{- range include "pinnace.apiServices" . | splitList " " }}
  - {{ . }}
  {{- end }}
  verbs: [get, patch, watch]
{{- end }}
{{- if eq .Values.mode "takeover" }}
- apiGroups: [apiregistration.k8s.io]
  resources: [apiservices]
  resourceNames: [v1.apps{{ if not $setsCABundle }}, v1.certificates.k8s.io{{ end }}]
  verbs: [get]
{{- end }}
---
{{ include "pinnace.binding" (dict "root" $ "kind" "ClusterRole" "name" "pinnace:apiservices") }}
{{- end }}
