# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: apps.pinnace.dev/v1
kind: DaemonSet
metadata:
  name: agent
spec:
  selector:
    matchLabels: {app: agent}
  template:
    metadata:
      labels: {app: agent, version: v1}
    spec:
      tolerations:
      - {key: node-role.kubernetes.io/control-plane, effect: NoSchedule}
      containers:
      - name: agent
        image: pinnace-mtls:dev
        args: [serve, ":8443"]
        env:
        - {name: PEER_ID, value: unused}
        readinessProbe:
          tcpSocket: {port: 8443}
          periodSeconds: 2
