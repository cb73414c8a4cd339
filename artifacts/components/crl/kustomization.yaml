# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Serves CRLs over plain HTTP, without authentication, on port 80 of the Service. It applies to every mode.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target:
    kind: Deployment|StatefulSet
    name: pinnace
  patch: |
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --crl-address=:8080
    - op: add
      path: /spec/template/spec/containers/0/ports/-
      value:
        name: crl
        containerPort: 8080
- target:
    kind: Service
    name: pinnace
  patch: |
    - op: add
      path: /spec/ports/-
      value:
        name: crl
        port: 80
        targetPort: crl
- target:
    kind: NetworkPolicy
    name: pinnace
  patch: |
    - op: add
      path: /spec/ingress/0/ports/-
      value:
        port: crl
