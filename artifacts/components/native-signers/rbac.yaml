# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# A trust bundle is named <signerName, with ":" for "/">:<authority>. A signer with approval rules also needs "update" on
# certificatesigningrequests/approval, and "approve" on its name.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pinnace:native-signers
  labels:
    app.kubernetes.io/name: pinnace
rules:
- apiGroups: [certificates.k8s.io]
  resources: [certificatesigningrequests]
  verbs: [list, watch]
- apiGroups: [certificates.k8s.io]
  resources: [certificatesigningrequests/status]
  verbs: [update]
- apiGroups: [certificates.k8s.io]
  resources: [signers]
  resourceNames: [example.com/device]
  verbs: [sign]
- apiGroups: [certificates.k8s.io]
  resources: [signers]
  resourceNames: [example.com/device]
  verbs: [attest]
- apiGroups: [certificates.k8s.io]
  resources: [clustertrustbundles]
  resourceNames: ["example.com:device:devices"]
  verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pinnace:native-signers
  labels:
    app.kubernetes.io/name: pinnace
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: pinnace:native-signers
subjects:
- kind: ServiceAccount
  name: pinnace
  namespace: pinnace-system
