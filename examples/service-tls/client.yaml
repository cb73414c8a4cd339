# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: v1
kind: Pod
metadata:
  name: client
spec:
  terminationGracePeriodSeconds: 1
  containers:
  - name: client
    image: pinnace-openssl:dev
    command: [sleep, infinity]
    volumeMounts:
    - {name: roots, mountPath: /run/roots, readOnly: true}
  volumes:
  - name: roots
    projected:
      sources:
      # Only the values.yaml in this folder adds this signer.
      - clusterTrustBundle: {signerName: example.com/services, labelSelector: {}, path: services.crt, optional: true}
      - clusterTrustBundle: {signerName: pinnace.dev/pods, labelSelector: {}, path: pods.crt}
