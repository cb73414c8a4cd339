# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Runs the pods of renamed DaemonSets in the namespace demo, which must exist. For other namespaces, copy the component, change
# the flag and the bindings of policy.yaml, and repeat the last RoleBinding of rbac.yaml in each. See docs/operations/daemonsets.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- policy.yaml
- rbac.yaml
patches:
- target:
    kind: Deployment
    name: pinnace
  patch: |
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --daemonset-namespaces=demo
