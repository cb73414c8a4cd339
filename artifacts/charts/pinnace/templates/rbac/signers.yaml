{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if and (include "pinnace.signersConfig" .) (ne .Values.mode "standalone") }}
{{- $secrets := include "pinnace.caSecrets" . | fromJsonArray }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "pinnace.metadata" (list $ "pinnace:signers" .Release.Namespace) }}
rules:
- apiGroups: [""]
  resources: [secrets]
  resourceNames: {{ prepend $secrets "pinnace-database" | toJson }}
  verbs: [get, create, patch]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [pinnace-certificates]
  verbs: [get, update]
---
{{ include "pinnace.binding" (dict "root" $ "kind" "Role" "name" "pinnace:signers" "namespace" .Release.Namespace) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "pinnace.metadata" (list $ "pinnace:csr-events" "default") }}
rules:
- apiGroups: [""]
  resources: [events]
  verbs: [create, patch]
---
{{ include "pinnace.binding" (dict "root" $ "kind" "Role" "name" "pinnace:csr-events" "namespace" "default") }}
{{- end }}
