# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Helm values for docs/reference/pod-certificates.md#example-tls-for-a-service.
signersConfig:
  authorities:
  - name: services
  signers:
  - signerName: example.com/services
    authority: services
    nativeRequests: true
    maxDuration: 90d
    usages: [digital signature, key encipherment, server auth]
    rules:
    - name: demo-services
      expression: |
        csr.dnsNames.all(name, name.matches('^[a-z0-9-]+[.]demo[.]svc$')) &&
        csr.dnsNames.exists(name, csr.subject.dn == 'CN=' + name) &&
        csr.ipAddresses + csr.uris + csr.emailAddresses == []
      message: request only DNS names of the form <service>.demo.svc, with one of them as the CN
