# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Both servers of "bench sample" run as one service account.
apiVersion: v1
kind: Namespace
metadata: {name: pinnace-system}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: pinnace, namespace: pinnace-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: wardle-servers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects:
- {kind: ServiceAccount, name: pinnace, namespace: pinnace-system}
---
# The user is not in system:masters, so both servers send access reviews.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: bench}
rules:
- apiGroups: [wardle.example.com, wardle.pinnace.dev]
  resources: [flunders]
  verbs: [create, delete, get, list, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: bench}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: bench}
subjects:
- {apiGroup: rbac.authorization.k8s.io, kind: User, name: bench}
