# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# An invalid DaemonSet: updateStrategy is misspelled. The server rejects it and names the unknown field.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: typo
  namespace: demo
spec:
  updateStrategie:
    type: OnDelete
  selector:
    matchLabels: {app: typo}
  template:
    metadata:
      labels: {app: typo}
    spec:
      containers:
      - name: agent
        image: registry.example/agent:1.0
