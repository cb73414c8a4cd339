# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Only the apiVersion differs from a native DaemonSet.
apiVersion: apps.pinnace.dev/v1
kind: DaemonSet
metadata:
  name: sleeper
  namespace: demo
spec:
  selector:
    matchLabels: {app: sleeper}
  template:
    metadata:
      labels: {app: sleeper}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: sleeper
        image: busybox
        imagePullPolicy: IfNotPresent
        command: [sleep, "86400"]
