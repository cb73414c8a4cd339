# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# The certificate roles of standalone mode. Only pinnace:trust-viewer is bound: roots and CRLs are public.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pinnace:trust-viewer
  labels:
    app.kubernetes.io/name: pinnace
rules:
- apiGroups: [certificates.pinnace.dev]
  resources: [clustertrustbundles]
  verbs: [get, list, watch]
- apiGroups: [pki.pinnace.dev]
  resources: [certificateauthorities]
  verbs: [get, list]
- apiGroups: [pki.pinnace.dev]
  resources: [certificateauthorities/crl]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pinnace:trust-viewer
  labels:
    app.kubernetes.io/name: pinnace
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: pinnace:trust-viewer
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: system:authenticated
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pinnace:certificate-requester
  labels:
    app.kubernetes.io/name: pinnace
rules:
- apiGroups: [certificates.pinnace.dev]
  resources: [certificatesigningrequests]
  verbs: [create, get, list, watch]
- apiGroups: [pki.pinnace.dev]
  resources: [certificateissuances]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pinnace:certificate-approver
  labels:
    app.kubernetes.io/name: pinnace
rules:
- apiGroups: [certificates.pinnace.dev]
  resources: [certificatesigningrequests]
  verbs: [get, list, watch]
- apiGroups: [certificates.pinnace.dev]
  resources: [certificatesigningrequests/approval]
  verbs: [get, patch, update]
- apiGroups: [certificates.pinnace.dev]
  resources: [signers]
  verbs: [approve]
- apiGroups: [pki.pinnace.dev]
  resources: [certificaterevocations, issuedcertificates]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pinnace:certificate-signer
  labels:
    app.kubernetes.io/name: pinnace
rules:
- apiGroups: [certificates.pinnace.dev]
  resources: [certificatesigningrequests]
  verbs: [get, list, watch]
- apiGroups: [certificates.pinnace.dev]
  resources: [certificatesigningrequests/status]
  verbs: [get, patch, update]
- apiGroups: [certificates.pinnace.dev]
  resources: [signers]
  verbs: [sign]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pinnace:certificate-revoker
  labels:
    app.kubernetes.io/name: pinnace
rules:
- apiGroups: [pki.pinnace.dev]
  resources: [certificaterevocations]
  verbs: [create, get, list]
- apiGroups: [pki.pinnace.dev]
  resources: [issuedcertificates]
  verbs: [get, list]
- apiGroups: [certificates.pinnace.dev]
  resources: [signers]
  verbs: [revoke]
