shows: a denied CSR stays denied, and may have a certificate
rows: [csr.approval, csr.status, csr.conditions, csr.certificate, csr.columns]
report: 68
steps:
- name: create
  do: POST {csrs}
  body: {base: csr}
- name: "{says}"
  for:
  - {says: deny, type: Denied, reason: R}
  - {says: deny again, type: Denied, reason: S}
  - {says: approve in its place, type: Approved, reason: R}
  do: PATCH {csrs}/{id}/approval
  type: merge
  body: {metadata: {labels: {step: "{case}"}}, status: {conditions: [{type: "{type}", status: "True", reason: "{reason}"}]}}
- name: approve beside
  do: PATCH {csrs}/{id}/approval
  type: merge
  body: {status: {conditions: [{type: Denied, status: "True"}, {type: Approved, status: "True"}]}}
- name: certificate
  do: PATCH {csrs}/{id}/status
  type: merge
  body: {metadata: {labels: {step: cert}}, status: {certificate: "{b64:robot.cert.pem}"}}
- name: table
  do: GET {csrs}/{id}
  accept: table
