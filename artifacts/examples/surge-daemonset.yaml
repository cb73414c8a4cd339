# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# This DaemonSet installs, but cannot be updated. See docs/tutorials/test-cluster.md.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: proxy
spec:
  selector:
    matchLabels: {app: proxy}
  updateStrategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  template:
    metadata:
      labels: {app: proxy}
    spec:
      containers:
      - name: proxy
        image: registry.example/proxy:1
        ports:
        - {containerPort: 80, hostPort: 80}
