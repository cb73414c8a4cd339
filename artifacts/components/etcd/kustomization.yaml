# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# A dedicated three-member etcd for Pinnace. certificates.sh prints the Secrets that it needs.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- service.yaml
- statefulset.yaml
- poddisruptionbudget.yaml
- networkpolicy.yaml
components:
- ../etcd-client
patches:
- target:
    kind: Deployment
    name: pinnace
  patch: |
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: "--etcd-servers=\
        https://pinnace-etcd-0.pinnace-etcd.pinnace-system.svc:2379,\
        https://pinnace-etcd-1.pinnace-etcd.pinnace-system.svc:2379,\
        https://pinnace-etcd-2.pinnace-etcd.pinnace-system.svc:2379"
