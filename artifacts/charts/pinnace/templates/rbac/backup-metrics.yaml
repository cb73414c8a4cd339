{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if (.Values.backup).schedule }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "pinnace.metadata" (list $ "pinnace:backup-metrics" .Release.Namespace) }}
rules:
- apiGroups: [batch]
  resources: [cronjobs]
  resourceNames: [pinnace-backup]
  verbs: [get]
---
{{ include "pinnace.binding" (dict "root" $ "kind" "Role" "name" "pinnace:backup-metrics" "namespace" .Release.Namespace) }}
{{- end }}
