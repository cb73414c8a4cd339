{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if .Values.standalone.podLogins }}
{{- /* A cluster can have a standalone release in each namespace. */}}
{{- $name := print "pinnace:pod-logins:" .Release.Namespace }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "pinnace.metadata" (list $ $name) }}
rules:
- apiGroups: [authentication.k8s.io]
  resources: [tokenreviews]
  verbs: [create]
- apiGroups: [certificates.k8s.io]
  resources: [clustertrustbundles]
  resourceNames: [pinnace.{{ .Release.Namespace }}.svc]
  verbs: [create, patch]
---
{{ include "pinnace.binding" (dict "root" $ "kind" "ClusterRole" "name" $name) }}
{{- end }}
