shows: extra content around, between and inside the PEM blocks of status.certificate
rows: [csr.certificate, csr.status]
report: 22
steps:
- name: create
  do: POST {csrs}
  body: {base: csr}
- name: certificate, {says}
  for:
  - {says: the same twice, value: "{b64:twice.cert.pem}"}
  - {says: "words before, between and behind", value: "{b64:text-around.cert.pem}"}
  - {says: no line break at the end, value: "{b64:no-newline.cert.pem}"}
  - {says: blanks behind the lines, value: "{b64:trailing-blanks.cert.pem}"}
  - {says: blanks before the lines, value: "{b64:leading-blanks.cert.pem}"}
  - {says: a label in lower case, value: "{b64:lower-case-label.cert.pem}"}
  - {says: the label of another block first, value: "{b64:key-label-first.cert.pem}"}
  - {says: the label of another block behind, value: "{b64:key-label-after.cert.pem}"}
  - {says: X509 CERTIFICATE, value: "{b64:x509-label.cert.pem}"}
  - {says: a header in the second block, value: "{b64:header-second.cert.pem}"}
  - {says: three zero bytes, value: "{b64:zeros.cert.pem}"}
  - {says: a last byte that is missing, value: "{b64:cut.cert.pem}"}
  - {says: a byte too many, value: "{b64:byte-after.cert.pem}"}
  - {says: a second block that is broken, value: "{b64:broken-second.cert.pem}"}
  - {says: a second block without end, value: "{b64:no-end-second.cert.pem}"}
  do: PATCH {csrs}/{id}/status?dryRun=All
  type: merge
  body: {status: {certificate: "{value}"}}
- name: an empty certificate is a write, but nothing to see
  do: PATCH {csrs}/{id}/status
  type: merge
  body: {status: {certificate: ""}}
- name: a broken certificate and a broken condition
  do: PATCH {csrs}/{id}/status
  type: merge
  body: {status: {certificate: "{b64:zeros.cert.pem}", conditions: [{type: Failed, status: "False"}, {type: Approved, status: "True"}]}}
- name: certificate and Failed at once
  do: PATCH {csrs}/{id}/status
  type: merge
  body: {status: {certificate: "{b64:robot.cert.pem}", conditions: [{type: Failed, status: "True"}]}}
- name: removed by {says}
  for:
  - {says: a JSON patch, type: json-patch, body: [{op: remove, path: /status/certificate}]}
  - {says: a JSON patch of the status, type: json-patch, body: [{op: remove, path: /status}]}
  - {says: a merge patch of the status, type: merge, body: {status: null}}
  - {says: a strategic patch, type: strategic, body: {status: {certificate: null}}}
  - {says: a strategic patch with a directive, type: strategic, body: {status: {$patch: replace}}}
  - {says: a strategic patch of broken bytes, type: strategic, body: {status: {certificate: "{b64=text}"}}}
  do: PATCH {csrs}/{id}/status
  type: "{type}"
  body: "{body}"
- name: a JSON patch that tests it
  do: PATCH {csrs}/{id}/status
  type: json-patch
  body: [{op: test, path: /status/certificate, value: "{b64:robot.cert.pem}"}, {op: replace, path: /status/conditions/0/reason, value: r}]
