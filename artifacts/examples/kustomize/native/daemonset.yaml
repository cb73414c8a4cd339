# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: agent
spec:
  template:
    spec:
      containers:
      - name: agent
        image: busybox:1.36
        args: [sleep, infinity]
        securityContext:
          allowPrivilegeEscalation: false
      - name: sidecar
        image: busybox:1.36
        args: [sleep, infinity]
