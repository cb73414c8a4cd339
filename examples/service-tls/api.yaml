# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: v1
kind: ServiceAccount
metadata:
  name: api
automountServiceAccountToken: false
---
apiVersion: v1
kind: Service
metadata:
  name: api
spec:
  selector: {app: api}
  ports:
  - {port: 443, targetPort: 8443}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: api
spec:
  # Gives the Service time to route to a new pod before "kubectl rollout status" returns.
  minReadySeconds: 5
  selector:
    matchLabels: {app: api}
  template:
    metadata:
      labels: {app: api}
    spec:
      serviceAccountName: api
      containers:
      - name: server
        image: pinnace-openssl:dev
        command: [openssl, s_server, -www, -accept, "8443", -cert, /run/tls/credentials.pem]
        readinessProbe:
          tcpSocket: {port: 8443}
        volumeMounts:
        - {name: tls, mountPath: /run/tls, readOnly: true}
      volumes:
      - name: tls
        projected:
          sources:
          - podCertificate: {signerName: pinnace.dev/pods, keyType: ECDSAP256, credentialBundlePath: credentials.pem}
