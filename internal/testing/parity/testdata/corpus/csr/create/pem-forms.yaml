shows: extra content around and inside the PEM block of spec.request
rows: [csr.create, csr.request]
steps:
- name: create, {says}
  for:
  - {says: lines that end in CR alone, name: cr-only, request: "{b64:cr-only.csr.pem}"}
  - {says: words before it on the same line, name: text-on-the-line, request: "{b64:text-on-the-line.csr.pem}"}
  - {says: openssl's description before it, name: openssl-text, request: "{b64:openssl-text.csr.pem}"}
  - {says: a blank line inside, name: blank-line-inside, request: "{b64:blank-line-inside.csr.pem}"}
  - {says: a character that is no base64, name: bad-base64, request: "{b64:bad-base64.csr.pem}"}
  - {says: the end of a certificate, name: other-end, request: "{b64:other-end.csr.pem}"}
  - {says: a label in lower case, name: lower-case-label, request: "{b64:lower-case-label.csr.pem}"}
  - {says: four hyphens, name: four-dashes, request: "{b64:four-dashes.csr.pem}"}
  - {says: a second block that is garbage, name: garbage-second, request: "{b64:garbage-second.csr.pem}"}
  - {says: an empty sequence, name: empty-sequence, request: "{b64:empty-sequence.csr.pem}"}
  - {says: one letter, name: letter, request: "{b64:letter.csr.pem}"}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}-{name}", /spec/request: "{request}"}}
