# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Access to the Secret with the serving certificate. Pinnace creates it with server-side apply, because RBAC cannot restrict a
# plain create request to one name.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pinnace:serving-secret
  namespace: pinnace-system
  labels:
    app.kubernetes.io/name: pinnace
rules:
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [pinnace-serving]
  verbs: [get, create, update, patch, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pinnace:serving-secret
  namespace: pinnace-system
  labels:
    app.kubernetes.io/name: pinnace
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pinnace:serving-secret
subjects:
- kind: ServiceAccount
  name: pinnace
  namespace: pinnace-system
