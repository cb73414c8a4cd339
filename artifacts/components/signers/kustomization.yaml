# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Approves, signs and cleans up CSRs. List it after the etcd component. An overlay replaces signers.yaml with its own, and
# patches rbac.yaml to name the Secret of each generated CA; ../pod-signers does both.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- rbac.yaml
# The name gets a hash of the content, so an invalid file stops the rollout, and the old replicas keep their own.
configMapGenerator:
- name: pinnace-signers
  namespace: pinnace-system
  files:
  - signers.yaml
  options:
    labels:
      app.kubernetes.io/name: pinnace
patches:
- target:
    kind: Deployment
    name: pinnace
  patch: |
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --signers-config=/etc/pinnace/signers/signers.yaml
    - op: add
      path: /spec/template/spec/containers/0/volumeMounts/-
      value:
        name: signers
        mountPath: /etc/pinnace/signers
        readOnly: true
    - op: add
      path: /spec/template/spec/volumes/-
      value:
        name: signers
        configMap:
          name: pinnace-signers
