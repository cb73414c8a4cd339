# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Lets the issuer read all CSRs and sign those for its signer name. certificates.pinnace.dev is the renamed group in aggregated
# mode; remove it if your cluster does not serve it.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: certificate-issuer
  namespace: default
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: certificate-issuer
rules:
- apiGroups: [certificates.k8s.io, certificates.pinnace.dev]
  resources: [certificatesigningrequests]
  verbs: [get, list, watch]
- apiGroups: [certificates.k8s.io, certificates.pinnace.dev]
  resources: [certificatesigningrequests/status]
  verbs: [update]
- apiGroups: [certificates.k8s.io, certificates.pinnace.dev]
  resources: [signers]
  resourceNames: [example.com/workload]
  verbs: [sign]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: certificate-issuer
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: certificate-issuer
subjects:
- kind: ServiceAccount
  name: certificate-issuer
  namespace: default
