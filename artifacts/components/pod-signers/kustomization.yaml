# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Adds a signer for the cluster's PodCertificateRequests. List it after ../signers. The names in rbac.yaml and in the patch
# must match signers.yaml.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- rbac.yaml
configMapGenerator:
- name: pinnace-signers
  namespace: pinnace-system
  behavior: replace
  files:
  - signers.yaml
patches:
- target:
    kind: Role
    name: pinnace:signers
  patch: |
    - op: add
      path: /rules/0/resourceNames/-
      value: pinnace-ca-pods
