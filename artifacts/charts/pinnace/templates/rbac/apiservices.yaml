{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if ne .Values.mode "standalone" }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "pinnace.metadata" (list "pinnace:apiservices") }}
rules:
- apiGroups: [apiregistration.k8s.io]
  resources: [apiservices]
  resourceNames:
  {{- range include "pinnace.apiServices" . | splitList " " }}
  - {{ . }}
  {{- end }}
  verbs: [get, patch, watch]
{{- if eq .Values.mode "takeover" }}
- apiGroups: [apiregistration.k8s.io]
  resources: [apiservices]
  resourceNames: [v1.apps]
  verbs: [get]
{{- end }}
---
{{ include "pinnace.binding" (dict "release" .Release "kind" "ClusterRole" "name" "pinnace:apiservices") }}
{{- end }}
