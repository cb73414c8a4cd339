# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Values that charts render, and that the server drops or writes differently.
apiVersion: GROUP/v1
kind: DaemonSet
metadata: {name: NAME, labels: {}, annotations: {}, finalizers: [], creationTimestamp: null}
spec:
  minReadySeconds: 0
  updateStrategy: {type: "", rollingUpdate: null}
  selector: {matchLabels: {app: NAME}, matchExpressions: []}
  template:
    metadata: {labels: {app: NAME}, annotations: null}
    spec:
      hostNetwork: false
      priorityClassName: ""
      nodeSelector: {}
      tolerations: []
      containers:
      - name: agent
        image: IMAGE
        args: []
        env: [{name: PROXY, value: ""}]
        resources: {limits: {cpu: 1000m, memory: 1024Mi}, requests: {cpu: 0.1}}
        readinessProbe: {initialDelaySeconds: 0, httpGet: {port: 80}}
        volumeMounts: [{name: logs, mountPath: /logs, readOnly: false}]
      volumes: [{name: logs, hostPath: {path: /var/log}}]
