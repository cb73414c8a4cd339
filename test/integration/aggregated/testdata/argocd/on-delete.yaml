# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: GROUP/v1
kind: DaemonSet
metadata: {name: NAME}
spec:
  updateStrategy: {type: OnDelete}
  selector: {matchLabels: {app: NAME}}
  template:
    metadata: {labels: {app: NAME}}
    spec:
      containers:
      - name: agent
        image: IMAGE
