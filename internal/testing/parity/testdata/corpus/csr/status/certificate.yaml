shows: validation of status.certificate
rows: [csr.status, csr.certificate]
report: 22
steps:
- steps:
  - name: create for {file}
    do: POST {csrs}
    body: {base: csr, set: {/metadata/name: "{id}{file}"}}
  - name: certificate, {file}
    do: PATCH {csrs}/{id}{file}/status
    type: merge
    body: {status: {certificate: "{value}"}}
  for:
  - {file: robot, value: "{b64:robot.cert.pem}"}
  - {file: chain, value: "{b64:chain.cert.pem}"}
  - {file: chain-words, value: "{b64:chain-words.cert.pem}"}
  - {file: words-after, value: "{b64:words-after.cert.pem}"}
  - {file: two-in-one, value: "{b64:two-in-one.cert.pem}"}
  - {file: expired, value: "{b64:expired.cert.pem}"}
  - {file: ca, value: "{b64:ca.cert.pem}"}
  - {file: crlf, value: "{b64:crlf.cert.pem}"}
  - {file: no-end, value: "{b64:no-end.cert.pem}"}
- name: create
  do: POST {csrs}
  body: {base: csr}
- name: certificate, not {file}
  for:
  - {file: headers, value: "{b64:headers.cert.pem}"}
  - {file: wrong-type, value: "{b64:wrong-type.cert.pem}"}
  - {file: trusted, value: "{b64:trusted.cert.pem}"}
  - {file: second-wrong-type, value: "{b64:second-wrong-type.cert.pem}"}
  - {file: not-der, value: "{b64:not-der.cert.pem}"}
  - {file: empty-block, value: "{b64:empty-block.cert.pem}"}
  do: PATCH {csrs}/{id}/status
  type: merge
  body: {status: {certificate: "{value}"}}
- name: certificate, {says}
  for:
  - {says: a request, value: "{b64:robot.csr.pem}"}
  - {says: words, value: "{b64=plain words}"}
  - {says: a line break, value: Cg==}
  - {says: no base64, value: "***"}
  - {says: a number, value: 7}
  - {says: nothing, value: ""}
  - {says: null, value: null}
  do: PATCH {csrs}/{id}/status
  type: merge
  body: {metadata: {labels: {step: "{case}"}}, status: {certificate: "{value}"}}
