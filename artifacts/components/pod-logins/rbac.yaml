# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: v1
kind: ServiceAccount
metadata:
  name: pinnace
  namespace: pinnace-standalone
  labels:
    app.kubernetes.io/name: pinnace
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pinnace:pod-logins:pinnace-standalone
  labels:
    app.kubernetes.io/name: pinnace
rules:
- apiGroups: [authentication.k8s.io]
  resources: [tokenreviews]
  verbs: [create]
- apiGroups: [certificates.k8s.io]
  resources: [clustertrustbundles]
  resourceNames: [pinnace.pinnace-standalone.svc]
  verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pinnace:pod-logins:pinnace-standalone
  labels:
    app.kubernetes.io/name: pinnace
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: pinnace:pod-logins:pinnace-standalone
subjects:
- kind: ServiceAccount
  name: pinnace
  namespace: pinnace-standalone
