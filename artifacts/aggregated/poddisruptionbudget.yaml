# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: pinnace
  namespace: pinnace-system
  labels:
    app.kubernetes.io/name: pinnace
spec:
  minAvailable: 1
  # An unready pod serves no requests, so it must not block a node drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: pinnace
