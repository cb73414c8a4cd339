# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# The key that marks DaemonSets as authorized, and the Lease for leader election.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pinnace:projection
  namespace: pinnace-system
  labels:
    app.kubernetes.io/name: pinnace
rules:
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [pinnace-projection]
  verbs: [get, create, patch]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [pinnace-daemonsets]
  verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pinnace:projection
  namespace: pinnace-system
  labels:
    app.kubernetes.io/name: pinnace
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pinnace:projection
subjects:
- kind: ServiceAccount
  name: pinnace
  namespace: pinnace-system
---
# Bind this role only in the namespaces of --daemonset-namespaces: it can run a pod as any service account there.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pinnace:daemonsets
  labels:
    app.kubernetes.io/name: pinnace
rules:
- apiGroups: [apps]
  resources: [daemonsets]
  verbs: [get, list, watch, create, update, delete]
- apiGroups: [""]
  resources: [events]
  verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pinnace:daemonsets
  namespace: demo
  labels:
    app.kubernetes.io/name: pinnace
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: pinnace:daemonsets
subjects:
- kind: ServiceAccount
  name: pinnace
  namespace: pinnace-system
