# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# The signer denies this pod a certificate, because it uses the default service account.
apiVersion: v1
kind: Pod
metadata:
  name: denied
  namespace: demo
spec:
  containers:
  - name: greeter
    image: pinnace-mtls:dev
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
