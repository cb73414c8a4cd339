# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# A trust bundle is named <signerName, with ":" for "/">:<authority>.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pinnace:pod-signers
  labels:
    app.kubernetes.io/name: pinnace
rules:
- apiGroups: [certificates.k8s.io]
  resources: [podcertificaterequests]
  verbs: [list, watch]
- apiGroups: [certificates.k8s.io]
  resources: [podcertificaterequests/status]
  verbs: [update]
- apiGroups: [certificates.k8s.io]
  resources: [signers]
  resourceNames: [example.com/pods]
  verbs: [sign, attest]
- apiGroups: [certificates.k8s.io]
  resources: [clustertrustbundles]
  resourceNames: ["example.com:pods:pods"]
  verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pinnace:pod-signers
  labels:
    app.kubernetes.io/name: pinnace
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: pinnace:pod-signers
subjects:
- kind: ServiceAccount
  name: pinnace
  namespace: pinnace-system
---
# The server records the pods that it has denied a certificate, and reads them to learn when they are gone.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pinnace:denied-pods
  labels:
    app.kubernetes.io/name: pinnace
rules:
- apiGroups: [""]
  resources: [pods]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pinnace:denied-pods
  labels:
    app.kubernetes.io/name: pinnace
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: pinnace:denied-pods
subjects:
- kind: ServiceAccount
  name: pinnace
  namespace: pinnace-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pinnace:denied-pods-record
  namespace: pinnace-system
  labels:
    app.kubernetes.io/name: pinnace
rules:
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [pinnace-denied-pods]
  verbs: [get, create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pinnace:denied-pods-record
  namespace: pinnace-system
  labels:
    app.kubernetes.io/name: pinnace
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pinnace:denied-pods-record
subjects:
- kind: ServiceAccount
  name: pinnace
  namespace: pinnace-system
