apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities:
- {name: devices, keyAlgorithm: ECDSA, keySize: 384}
- {name: web}
signers:
- {signerName: kubernetes.io/kube-apiserver-client, authority: pinnace}
- {signerName: example.com/web, authority: web, maxDuration: 720h}
- signerName: example.com/device
  authority: devices
  minDuration: 1h
  maxDuration: 720h
  usages: [digital signature, server auth]
  keys:
  - {algorithm: ECDSA, minSize: 256, maxSize: 384}
  rules:
  - name: own-domain
    expression: csr.dnsNames.all(name, name.endsWith('.devices.example.com'))
    message: DNS names must end in .devices.example.com
  approval:
  - name: devices
    expression: "'devices' in request.groups"
# 200 years, so that the cleaner keeps the recorded CSRs.
retention: {pending: 1752000h, denied: 1752000h, failed: 1752000h, issued: 1752000h, unissued: 1752000h}
