# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Serves apps.pinnace.dev, certificates.pinnace.dev and pki.pinnace.dev alongside the cluster's own API groups.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- apiservices.yaml
- certificate-roles.yaml
- rbac.yaml
- users.yaml
patches:
- target:
    kind: Deployment
    name: pinnace
  patch: |
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --api-group-suffix=pinnace.dev
