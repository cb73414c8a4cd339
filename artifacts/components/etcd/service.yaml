# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# A headless Service that gives each member a stable DNS name.
apiVersion: v1
kind: Service
metadata:
  name: pinnace-etcd
  namespace: pinnace-system
  labels:
    app.kubernetes.io/name: pinnace-etcd
spec:
  clusterIP: None
  # Members must resolve each other's names before any of them can become ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: pinnace-etcd
  ports:
  - name: client
    port: 2379
  - name: peer
    port: 2380
