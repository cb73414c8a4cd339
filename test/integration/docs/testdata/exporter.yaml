# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: v1
kind: Service
metadata: {name: agent}
spec: {selector: {app: agent}, ports: [{name: metrics, port: 9000}]}
---
apiVersion: monitoring.example.com/v1
kind: ServiceMonitor
metadata: {name: agent}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: agent}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}}
    spec:
      serviceAccountName: agent
      hostPID: true
      containers: [{name: agent, image: "example.com/exporter:v1", ports: [{containerPort: 9000, hostPort: 9000}]}]
