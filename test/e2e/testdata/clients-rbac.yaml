# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# The least permissions of the clients in test/csrclients. Only self-approver can approve.
apiVersion: v1
kind: Namespace
metadata: {name: clients}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: manager, namespace: clients}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: manager}
rules:
- {apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests], verbs: [create, list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: manager}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: manager}
subjects: [{kind: ServiceAccount, name: manager, namespace: clients}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: self-approver, namespace: clients}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: self-approver}
rules:
- {apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests], verbs: [create, delete, list, watch]}
- {apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests/approval], verbs: [update]}
- {apiGroups: [certificates.k8s.io], resources: [signers], resourceNames: [example.com/workloads], verbs: [approve]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: self-approver}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: self-approver}
subjects: [{kind: ServiceAccount, name: self-approver, namespace: clients}]
