{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- with (include "pinnace.signersConfig" . | fromYaml).podSigners }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "pinnace.metadata" (list $ "pinnace:pod-signers") }}
rules:
- apiGroups: [certificates.k8s.io]
  resources: [podcertificaterequests]
  verbs: [list, watch]
- apiGroups: [certificates.k8s.io]
  resources: [podcertificaterequests/status]
  verbs: [update]
- apiGroups: [certificates.k8s.io]
  resources: [signers]
  resourceNames:
  {{- range . }}
  - {{ quote .signerName }}
  {{- end }}
  verbs: [sign, attest]
- apiGroups: [certificates.k8s.io]
  resources: [clustertrustbundles]
  resourceNames:
  {{- range . }}
  - {{ printf "%s:%s" (replace "/" ":" .signerName) .authority | quote }}
  {{- end }}
  verbs: [create, patch]
---
{{ include "pinnace.binding" (dict "root" $ "kind" "ClusterRole" "name" "pinnace:pod-signers") }}
{{- end }}
