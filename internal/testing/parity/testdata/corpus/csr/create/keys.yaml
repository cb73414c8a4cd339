shows: accepted key types and signature algorithms
rows: [csr.create, csr.request]
report: 62
steps:
- name: create, {file}
  for:
  - {file: rsa512, value: "{b64:rsa512.csr.pem}"}
  - {file: rsa1024, value: "{b64:rsa1024.csr.pem}"}
  - {file: rsa2048, value: "{b64:rsa2048.csr.pem}"}
  - {file: rsa4096, value: "{b64:rsa4096.csr.pem}"}
  - {file: rsa-sha1, value: "{b64:rsa-sha1.csr.pem}"}
  - {file: rsa-sha512, value: "{b64:rsa-sha512.csr.pem}"}
  - {file: rsa-md5, value: "{b64:rsa-md5.csr.pem}"}
  - {file: rsa-pss, value: "{b64:rsa-pss.csr.pem}"}
  - {file: ed25519, value: "{b64:ed25519.csr.pem}"}
  - {file: ed448, value: "{b64:ed448.csr.pem}"}
  - {file: p224, value: "{b64:p224.csr.pem}"}
  - {file: p384, value: "{b64:p384.csr.pem}"}
  - {file: p521, value: "{b64:p521.csr.pem}"}
  - {file: k256, value: "{b64:k256.csr.pem}"}
  - {file: names, value: "{b64:names.csr.pem}"}
  - {file: no-subject, value: "{b64:no-subject.csr.pem}"}
  - {file: node, value: "{b64:node.csr.pem}"}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}{file}", /spec/request: "{value}"}}
