{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- /* The alert for waiting pods also has to fire if the release has no pod signer. */}}
{{- if and ((.Values.monitoring).alerts).enabled (eq .Values.mode "renamed") (include "pinnace.signersConfig" .) }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "pinnace.metadata" (list $ "pinnace:waiting-pods") }}
rules:
- apiGroups: [certificates.k8s.io]
  resources: [podcertificaterequests]
  verbs: [list, watch]
---
{{ include "pinnace.binding" (dict "root" $ "kind" "ClusterRole" "name" "pinnace:waiting-pods") }}
{{- end }}
