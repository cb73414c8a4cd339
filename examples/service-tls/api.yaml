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
        # OpenSSL reads its files once, so this restarts it when the kubelet replaces either of them. It verifies a client's
        # certificate if there is one; -Verify would require one.
        command:
        - sh
        - -c
        - |
          trap 'kill $server; exit' TERM
          digest() { openssl dgst /run/tls/credentials.pem /run/tls/ca.crt; }
          while true; do
            loaded=$(digest)
            openssl s_server -www -accept 8443 -cert /run/tls/credentials.pem -verifyCAfile /run/tls/ca.crt -verify 3 -verify_return_error &
            server=$!
            while [ "$(digest)" = "$loaded" ]; do
              sleep 5
              kill -0 $server || exit
            done
            kill $server
            wait $server
          done
        readinessProbe:
          tcpSocket: {port: 8443}
        volumeMounts:
        - {name: tls, mountPath: /run/tls, readOnly: true}
      volumes:
      - name: tls
        projected:
          sources:
          - podCertificate: {signerName: pinnace.dev/pods, keyType: ECDSAP256, credentialBundlePath: credentials.pem}
          - clusterTrustBundle: {signerName: pinnace.dev/pods, labelSelector: {}, path: ca.crt}
