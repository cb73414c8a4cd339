# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Lets Pinnace read the cluster's admission and flow control configuration, and apply it to its own resources.
#
# For a policy with a paramKind, also grant the service account list and watch on that kind. Otherwise the policy fails, and
# rejects the requests that it matches unless its failurePolicy is Ignore.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pinnace:admission
  labels:
    app.kubernetes.io/name: pinnace
rules:
# Admission checks that a namespace exists and is not terminating, and evaluates namespace selectors.
- apiGroups: [""]
  resources: [namespaces]
  verbs: [get, list, watch]
- apiGroups: [admissionregistration.k8s.io]
  resources:
  - mutatingadmissionpolicies
  - mutatingadmissionpolicybindings
  - mutatingwebhookconfigurations
  - validatingadmissionpolicies
  - validatingadmissionpolicybindings
  - validatingwebhookconfigurations
  verbs: [list, watch]
# API Priority and Fairness configuration.
- apiGroups: [flowcontrol.apiserver.k8s.io]
  resources: [flowschemas, prioritylevelconfigurations]
  verbs: [list, watch]
# Each API server reports in a FlowSchema's status whether its priority level exists.
- apiGroups: [flowcontrol.apiserver.k8s.io]
  resources: [flowschemas/status]
  verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pinnace:admission
  labels:
    app.kubernetes.io/name: pinnace
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: pinnace:admission
subjects:
- kind: ServiceAccount
  name: pinnace
  namespace: pinnace-system
