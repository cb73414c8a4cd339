# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Helm values that pass the chart's checks, but not the server's: the field is csr.dnsNames.
signersConfig:
  authorities:
  - name: devices
  - name: pods
  signers:
  - signerName: example.com/device
    authority: devices
    approval:
    - name: misspelled
      expression: csr.dnsName == 'web.example.test'
