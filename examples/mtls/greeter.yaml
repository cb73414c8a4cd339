# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: v1
kind: ServiceAccount
metadata:
  name: greeter
  namespace: demo
automountServiceAccountToken: false
---
apiVersion: apps.pinnace.dev/v1
kind: DaemonSet
metadata:
  name: greeter
  namespace: demo
# The next comment makes kustomize merge patches as for apps/v1. Without it, a patch replaces all containers.
spec: # {"$ref":"#/definitions/io.k8s.api.apps.v1.DaemonSetSpec"}
  selector:
    matchLabels: {app: greeter}
  template:
    metadata:
      labels: {app: greeter}
    spec:
      serviceAccountName: greeter
      tolerations:
      - {key: node-role.kubernetes.io/control-plane, effect: NoSchedule}
      containers:
      - name: greeter
        image: pinnace-mtls:dev
        args: [serve, ":8443"]
        env:
        - name: PEER_ID
          value: spiffe://cluster.example.com/ns/demo/sa/greeter
        readinessProbe:
          tcpSocket: {port: 8443}
        volumeMounts:
        - {name: identity, mountPath: /run/identity, readOnly: true}
      volumes:
      - name: identity
        projected:
          sources:
          - podCertificate:
              signerName: example.com/pods
              keyType: ECDSAP256
              credentialBundlePath: credentials.pem
          - clusterTrustBundle:
              signerName: example.com/pods
              labelSelector: {}
              path: ca.crt
