{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if eq .Values.mode "renamed" }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pinnace:aggregate-to-view
  labels: {{- include "pinnace.labels" (list $ "pinnace") | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
- apiGroups: [apps.{{ .Values.apiGroupSuffix }}]
  resources: [controllerrevisions, daemonsets, daemonsets/status]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pinnace:aggregate-to-edit
  labels: {{- include "pinnace.labels" (list $ "pinnace") | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
- apiGroups: [apps.{{ .Values.apiGroupSuffix }}]
  resources: [daemonsets]
  verbs: [create, delete, deletecollection, patch, update]
{{- end }}
