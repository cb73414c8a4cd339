# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Lets Pinnace read the cluster's admission and flow control configuration, and apply it to its own resources.
#
# If a policy with a paramKind matches Pinnace's resources, also grant get, list and watch on the objects that its bindings' paramRefs
# select; "pinnace doctor" prints the commands. Otherwise the requests that the policy matches are refused or, if its failurePolicy is
# Ignore, admitted without it. Policies about other resources need no permission.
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
# Admission checks a creation against the quotas of its namespace, and adds it to their usage.
- apiGroups: [""]
  resources: [resourcequotas]
  verbs: [list, watch]
- apiGroups: [""]
  resources: [resourcequotas/status]
  verbs: [update]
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
