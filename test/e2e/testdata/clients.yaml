# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Helm values for the clients in test/csrclients, and for a signer that does not serve native CSRs.
signersConfig:
  authorities:
  - name: workloads
  signers:
  - signerName: example.com/workloads
    authority: workloads
    nativeRequests: true
    approval:
    - name: clients
      expression: "'system:serviceaccounts:clients' in request.groups"
  - signerName: example.com/device
    authority: workloads
  podSigners: []
