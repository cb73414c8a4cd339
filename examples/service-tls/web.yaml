# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector: {app: web}
  ports:
  - {port: 443, targetPort: 8443}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  # Gives the Service time to route to a new pod before "kubectl rollout status" returns.
  minReadySeconds: 5
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
      - name: server
        image: pinnace-openssl:dev
        command: [openssl, s_server, -www, -accept, "8443", -cert, /run/tls/tls.crt, -key, /run/tls/tls.key]
        readinessProbe:
          tcpSocket: {port: 8443}
        volumeMounts:
        - {name: tls, mountPath: /run/tls, readOnly: true}
      volumes:
      - name: tls
        secret: {secretName: web-tls}
