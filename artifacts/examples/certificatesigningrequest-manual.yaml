# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# A CSR that no built-in signer handles; see docs/reference/api.md.
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata:
  name: sample
spec:
  signerName: example.com/manual
  expirationSeconds: 3600
  usages: [client auth]
  request: REQUEST
  # The server ignores the user and the status.
  username: another-user
status:
  conditions:
  - {type: Approved, status: "True"}
