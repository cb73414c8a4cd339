# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Makes Pinnace authenticate to etcd with the Secret pinnace-etcd-client, which holds ca.crt, tls.crt and tls.key.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target:
    kind: Deployment
    name: pinnace
  patch: |
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --etcd-cafile=/etc/pinnace/etcd/ca.crt
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --etcd-certfile=/etc/pinnace/etcd/tls.crt
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --etcd-keyfile=/etc/pinnace/etcd/tls.key
    - op: add
      path: /spec/template/spec/containers/0/volumeMounts
      value:
      - name: etcd-client
        mountPath: /etc/pinnace/etcd
        readOnly: true
    - op: add
      path: /spec/template/spec/volumes
      value:
      - name: etcd-client
        secret:
          secretName: pinnace-etcd-client
