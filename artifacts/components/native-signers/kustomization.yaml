# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Lets the signer of ../signers also serve the cluster's own CSRs. List it after that component. It replaces signers.yaml, as
# ../pod-signers does, so an overlay that uses both must supply a file with both signers. The names in rbac.yaml must match that file.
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
