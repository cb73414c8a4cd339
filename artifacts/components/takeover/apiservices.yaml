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
  # The same priority as in kube-apiserver, so that "csr" resolves to this kind even if another kind has that short name.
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
