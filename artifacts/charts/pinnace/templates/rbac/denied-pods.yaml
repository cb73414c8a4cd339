{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- /* The server records the pods that it has denied a certificate, and reads them to learn when they are gone. */}}
{{- if (include "pinnace.signersConfig" . | fromYaml).podSigners }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "pinnace.metadata" (list $ "pinnace:denied-pods") }}
rules:
- apiGroups: [""]
  resources: [pods]
  verbs: [get]
---
{{ include "pinnace.binding" (dict "root" $ "kind" "ClusterRole" "name" "pinnace:denied-pods") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "pinnace.metadata" (list $ "pinnace:denied-pods-record" .Release.Namespace) }}
rules:
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [pinnace-denied-pods]
  verbs: [get, create, patch]
---
{{ include "pinnace.binding" (dict "root" $ "kind" "Role" "name" "pinnace:denied-pods-record" "namespace" .Release.Namespace) }}
{{- end }}
