# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Lets the cluster's pods log in to a standalone server as their service accounts. See docs/operations/standalone.md#let-pods-log-in.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- rbac.yaml
patches:
- target:
    kind: StatefulSet
    name: pinnace
  patch: |
    - op: add
      path: /spec/template/spec/serviceAccountName
      value: pinnace
    # kube-apiserver copies each of these fields to the other, so removing this component must remove both.
    - op: add
      path: /spec/template/spec/serviceAccount
      value: pinnace
    - op: replace
      path: /spec/template/spec/automountServiceAccountToken
      value: true
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --pod-login-service=pinnace-standalone/pinnace
# The usual ports of kube-apiserver. Its addresses differ between clusters.
- target:
    kind: NetworkPolicy
    name: pinnace
  patch: |
    - op: add
      path: /spec/egress
      value:
      - ports:
        - port: 443
        - port: 6443
