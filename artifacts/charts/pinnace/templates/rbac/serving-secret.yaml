{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if and (ne .Values.mode "standalone") (not (include "pinnace.providedCertificate" .)) }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pinnace:serving-secret
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "pinnace.labels" (list $ "pinnace") | nindent 4 }}
rules:
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [pinnace-serving]
  verbs: [get, create, update, patch, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pinnace:serving-secret
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "pinnace.labels" (list $ "pinnace") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pinnace:serving-secret
subjects:
- kind: ServiceAccount
  name: pinnace
  namespace: {{ .Release.Namespace | quote }}
{{- end }}
