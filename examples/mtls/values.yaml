# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Helm values for docs/reference/pod-certificates.md#example-mutual-tls-between-pods.
daemonSetNamespaces: [demo]
signersConfig:
  authorities:
  - name: devices
  - name: pods
  signers:
  - signerName: example.com/device
    authority: devices
  podSigners:
  - signerName: example.com/pods
    authority: pods
    trustDomain: cluster.example.com
    rules:
    - name: dedicated-account
      expression: pod.namespace == 'demo' && pod.serviceAccountName != 'default'
      message: use a dedicated service account in the namespace demo
