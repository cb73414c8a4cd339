# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# A CSR for this example's signer. Replace REQUEST with a base64-encoded PEM request.
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata:
  name: robot
spec:
  signerName: example.com/workload
  usages: [digital signature, client auth]
  request: REQUEST
