# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: v1
kind: Pod
metadata: {name: unrelated, namespace: default, labels: {app: unrelated}}
spec:
  securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  containers:
  - name: mtls
    image: pinnace-mtls:dev
    args: [serve, ":8443"]
    env: [{name: PEER_ID, value: unused}]
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
---
apiVersion: v1
kind: Pod
metadata: {name: unrelated, namespace: pinnace-system, labels: {app: unrelated}}
spec:
  securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  containers:
  - name: mtls
    image: pinnace-mtls:dev
    args: [serve, ":8443"]
    env: [{name: PEER_ID, value: unused}]
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
---
apiVersion: v1
kind: Pod
metadata: {name: isolated, namespace: default, labels: {app: unrelated, isolated: "true"}}
spec:
  securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  containers:
  - name: mtls
    image: pinnace-mtls:dev
    args: [serve, ":8443"]
    env: [{name: PEER_ID, value: unused}]
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
    readinessProbe: {tcpSocket: {port: 8443}, periodSeconds: 1}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: isolated, namespace: default}
spec:
  podSelector: {matchLabels: {isolated: "true"}}
  policyTypes: [Ingress]
