# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Extends the cluster's view, edit and admin roles to apps.pinnace.dev. edit includes view, and admin includes edit. As with the
# native groups, these roles do not cover CSRs, which are cluster-scoped.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pinnace:aggregate-to-view
  labels:
    app.kubernetes.io/name: pinnace
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
- apiGroups: [apps.pinnace.dev]
  resources: [controllerrevisions, daemonsets, daemonsets/status]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pinnace:aggregate-to-edit
  labels:
    app.kubernetes.io/name: pinnace
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
- apiGroups: [apps.pinnace.dev]
  resources: [daemonsets]
  verbs: [create, delete, deletecollection, patch, update]
