shows: expirationSeconds is an integer of at least 600
rows: [csr.create, csr.expiration]
report: 64
steps:
- name: create with {says}
  for:
  - {says: "599", value: 599}
  - {says: "600", value: 600}
  - {says: "601", value: 601}
  - {says: "0", value: 0}
  - {says: "-1", value: -1}
  - {says: "-2147483648", value: -2147483648}
  - {says: "2147483647", value: 2147483647}
  - {says: "2147483648", value: 2147483648}
  - {says: "-2147483649", value: -2147483649}
  - {says: "null", value: null}
  - {says: "true", value: true}
  - {says: "a text, 600", value: "600"}
  - {says: an empty text, value: ""}
  - {says: "600.5", value: 600.5}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}{case}", /spec/expirationSeconds: "{value}"}}
- name: create with the number {number}
  for: {number: ["600.0", "6e2", "600.5", "0600", "+600", "6E2", "1e3"]}
  do: POST {csrs}
  raw: '{"apiVersion":"certificates.k8s.io/v1","kind":"CertificateSigningRequest","metadata":{"name":"{id}n{case}"},"spec":{"request":"{b64:robot.csr.pem}","signerName":"example.com/robot","usages":["client auth"],"expirationSeconds":{number}}}'
