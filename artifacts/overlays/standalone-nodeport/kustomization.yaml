# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Standalone mode, exposed on node port 30743. kind/standalone.yaml forwards a host port to it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../standalone
patches:
- target:
    kind: Service
    name: pinnace
  patch: |
    - op: add
      path: /spec/type
      value: NodePort
    - op: add
      path: /spec/ports/0/nodePort
      value: 30743
