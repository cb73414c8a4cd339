# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# The users of "bench requests" have the same permissions for the native kinds and for Pinnace's.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: bench
rules:
- apiGroups: [apps, apps.pinnace.dev]
  resources: [daemonsets, daemonsets/status]
  verbs: [create, delete, get, list, patch, update]
- apiGroups: [certificates.k8s.io, certificates.pinnace.dev]
  resources: [certificatesigningrequests, certificatesigningrequests/nodeclient]
  verbs: [create, delete, list, watch]
- apiGroups: [certificates.k8s.io, certificates.pinnace.dev]
  resources: [certificatesigningrequests/approval, certificatesigningrequests/status]
  verbs: [update]
- apiGroups: [certificates.k8s.io, certificates.pinnace.dev]
  resources: [signers]
  resourceNames: [bench.example/*]
  verbs: [approve, sign]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: bench
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bench}
subjects:
- {apiGroup: rbac.authorization.k8s.io, kind: Group, name: bench-users}
---
apiVersion: v1
kind: Namespace
metadata:
  name: listed
