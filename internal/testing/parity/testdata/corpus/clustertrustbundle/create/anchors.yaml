shows: a bundle has one or more distinct CA certificates
rows: [bundle.create]
steps:
- name: create with {says}
  for:
  - {says: one CA, anchors: "{text:ca.cert.pem}"}
  - {says: two CAs and text around them, anchors: "a\n{text:ca.cert.pem}b\n{text:authority.cert.pem}c"}
  - {says: nothing, anchors: ""}
  - {says: only text, anchors: text}
  - {says: a duplicate, anchors: "{text:ca.cert.pem}{text:authority.cert.pem}{text:ca.cert.pem}"}
  - {says: a leaf certificate, anchors: "{text:robot.cert.pem}"}
  - {says: a CSR, anchors: "{text:robot.csr.pem}"}
  - {says: several bad entries, anchors: "{text:ca.cert.pem}{text:headers.cert.pem}{text:not-der.cert.pem}{text:ca.cert.pem}"}
  - {says: more than 1 MiB, anchors: "{repeat:1048577:x}"}
  do: POST {bundles}
  body: {base: clustertrustbundle, set: {/metadata/name: "{id}{case}", /spec/trustBundle: "{anchors}"}}
