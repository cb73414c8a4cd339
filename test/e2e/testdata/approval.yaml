# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Helm values for a signer that approves the tests' CSRs.
signersConfig:
  authorities:
  - name: devices
  - name: pods
  signers:
  - signerName: example.com/device
    authority: devices
    approval:
    - name: administrator
      expression: request.username == 'kubernetes-admin'
