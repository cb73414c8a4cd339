# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Makes Pinnace use an existing etcd. The overlay sets its endpoints and key prefix in a ConfigMap:
#
#   configMapGenerator:
#   - name: pinnace-etcd
#     namespace: pinnace-system
#     literals:
#     - servers=https://etcd-0.example:2379,https://etcd-1.example:2379
#     - prefix=/pinnace
#     options:
#       labels: {app.kubernetes.io/name: pinnace}
#
# If a kube-apiserver shares the etcd, do not use its prefix (/registry) unless it no longer serves Pinnace's API groups.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
- ../etcd-client
patches:
- target:
    kind: Deployment
    name: pinnace
  patch: |
    - op: add
      path: /spec/template/spec/containers/0/env
      value:
      - name: ETCD_SERVERS
        valueFrom:
          configMapKeyRef:
            name: pinnace-etcd
            key: servers
      - name: ETCD_PREFIX
        valueFrom:
          configMapKeyRef:
            name: pinnace-etcd
            key: prefix
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --etcd-servers=$(ETCD_SERVERS)
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --etcd-prefix=$(ETCD_PREFIX)
