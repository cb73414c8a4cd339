# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Only the apiVersion differs from a native DaemonSet.
apiVersion: apps.pinnace.dev/v1
kind: DaemonSet
metadata:
  name: sleeper
  namespace: demo
# The next comment makes kustomize merge patches as for apps/v1. Without it, a patch replaces all containers.
spec: # {"$ref":"#/definitions/io.k8s.api.apps.v1.DaemonSetSpec"}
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
