{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if .Values.daemonSetNamespaces }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "pinnace.metadata" (list $ "pinnace:projection" .Release.Namespace) }}
rules:
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [pinnace-projection]
  verbs: [get, create, patch]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [pinnace-daemonsets]
  verbs: [get, update]
---
{{ include "pinnace.binding" (dict "root" $ "kind" "Role" "name" "pinnace:projection" "namespace" .Release.Namespace) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "pinnace.metadata" (list $ "pinnace:daemonsets") }}
rules:
- apiGroups: [apps]
  resources: [daemonsets]
  verbs: [get, list, watch, create, update, delete]
- apiGroups: [""]
  resources: [events]
  verbs: [create, patch]
{{- range .Values.daemonSetNamespaces }}
---
{{ include "pinnace.binding" (dict "root" $ "kind" "ClusterRole" "name" "pinnace:daemonsets" "namespace" .) }}
{{- end }}
{{- end }}
