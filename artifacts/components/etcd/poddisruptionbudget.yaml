# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: pinnace-etcd
  namespace: pinnace-system
  labels:
    app.kubernetes.io/name: pinnace-etcd
spec:
  # Quorum needs two of the three members.
  minAvailable: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: pinnace-etcd
