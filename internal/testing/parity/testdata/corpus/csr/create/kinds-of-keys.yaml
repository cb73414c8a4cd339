shows: RSA key size, hash algorithm and requested extensions do not affect creation
rows: [csr.create, csr.request]
report: 62
steps:
- name: create, {says}
  for:
  - {says: RSA of 3072 bits, name: rsa3072, request: "{b64:rsa3072.csr.pem}"}
  - {says: RSA with SHA-384, name: rsa-sha384, request: "{b64:rsa-sha384.csr.pem}"}
  - {says: RSA-PSS of the common form, name: rsa-pss-sha256, request: "{b64:rsa-pss-sha256.csr.pem}"}
  - {says: RSA-PSS as openssl makes it, name: rsa-pss-default, request: "{b64:rsa-pss-default.csr.pem}"}
  - {says: P-256 with SHA-512, name: p256-sha512, request: "{b64:p256-sha512.csr.pem}"}
  - {says: a common name alone, name: cn-only, request: "{b64:cn-only.csr.pem}"}
  - {says: an organization alone, name: o-only, request: "{b64:o-only.csr.pem}"}
  - {says: names of every kind, name: sans, request: "{b64:sans.csr.pem}"}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}-{name}", /spec/request: "{request}", /spec/usages: [key encipherment]}}
