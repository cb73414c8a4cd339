# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Lists whose items the server completes with defaults.
apiVersion: GROUP/v1
kind: DaemonSet
metadata:
  name: NAME
  labels: {app.kubernetes.io/instance: NAME}
  annotations: {owner: platform}
spec:
  updateStrategy: {}
  selector: {matchLabels: {app: NAME}}
  template:
    metadata: {labels: {app: NAME}}
    spec:
      hostNetwork: true
      serviceAccountName: default
      tolerations: [{operator: Exists}]
      containers:
      - name: agent
        image: IMAGE
        securityContext: {privileged: true}
        ports: [{containerPort: 9100}]
        env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
      volumes: [{name: settings, configMap: {name: settings}}]
