# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# One Secret, pinnace-ca-<authority>, for each generated CA, one that names their database, and the Lease for leader election.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pinnace:signers
  namespace: pinnace-system
  labels:
    app.kubernetes.io/name: pinnace
rules:
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [pinnace-database, pinnace-ca-devices]
  verbs: [get, create, patch]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [pinnace-certificates]
  verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pinnace:signers
  namespace: pinnace-system
  labels:
    app.kubernetes.io/name: pinnace
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pinnace:signers
subjects:
- kind: ServiceAccount
  name: pinnace
  namespace: pinnace-system
---
# Events about cluster-scoped objects are stored in the default namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pinnace:csr-events
  namespace: default
  labels:
    app.kubernetes.io/name: pinnace
rules:
- apiGroups: [""]
  resources: [events]
  verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pinnace:csr-events
  namespace: default
  labels:
    app.kubernetes.io/name: pinnace
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pinnace:csr-events
subjects:
- kind: ServiceAccount
  name: pinnace
  namespace: pinnace-system
