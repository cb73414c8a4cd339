# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: v1
kind: Pod
metadata:
  name: trust-bundle
spec:
  containers:
  - name: main
    image: pinnace:dev
    volumeMounts:
    - {name: roots, mountPath: /roots}
  volumes:
  - name: roots
    projected:
      sources:
      - clusterTrustBundle: {signerName: example.com/device, labelSelector: {}, path: ca.crt}
