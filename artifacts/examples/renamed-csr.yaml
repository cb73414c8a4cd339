# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Replace the placeholder with a base64-encoded PKCS #10 request. The Helm chart installs this signer.
apiVersion: certificates.pinnace.dev/v1
kind: CertificateSigningRequest
metadata:
  name: ada
spec:
  signerName: pinnace.dev/client
  usages: [digital signature, client auth]
  request: REQUEST
