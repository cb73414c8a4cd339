# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Lets Pinnace write its serving CA to the caBundle of its APIServices.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pinnace:apiservices
  labels:
    app.kubernetes.io/name: pinnace
rules:
- apiGroups: [apiregistration.k8s.io]
  resources: [apiservices]
  resourceNames: [v1.apps.pinnace.dev, v1.certificates.pinnace.dev, v1alpha1.pki.pinnace.dev]
  verbs: [get, patch, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pinnace:apiservices
  labels:
    app.kubernetes.io/name: pinnace
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: pinnace:apiservices
subjects:
- kind: ServiceAccount
  name: pinnace
  namespace: pinnace-system
