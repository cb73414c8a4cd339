# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Pinnace adds the caBundle.
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata:
  name: v1.certificates.k8s.io
  labels:
    app.kubernetes.io/name: pinnace
spec:
  group: certificates.k8s.io
  version: v1
  # As kube-apiserver has it: "csr" stays the short name of this kind, whatever other kinds are called so.
  groupPriorityMinimum: 17300
  versionPriority: 15
  service:
    namespace: pinnace-system
    name: pinnace
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata:
  name: v1alpha1.pki.pinnace.dev
  labels:
    app.kubernetes.io/name: pinnace
spec:
  group: pki.pinnace.dev
  version: v1alpha1
  groupPriorityMinimum: 1000
  versionPriority: 15
  service:
    namespace: pinnace-system
    name: pinnace
