# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: v1
kind: ServiceAccount
metadata: {name: agent}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: network-plugin, labels: {cluster: "true"}}
rules: [{apiGroups: [""], resources: [nodes, pods], verbs: [get, list, watch]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: network-plugin, labels: {cluster: "true"}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: network-plugin}
subjects: [{kind: ServiceAccount, name: agent, namespace: network-plugin}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: agent}
data: {mtu: "1450"}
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
      hostNetwork: true
      priorityClassName: system-node-critical
      tolerations: [{operator: Exists}]
      initContainers: [{name: install, image: "example.com/network:v1", securityContext: {privileged: true}}]
      containers: [{name: agent, image: "example.com/network:v1", envFrom: [{configMapRef: {name: agent}}]}]
