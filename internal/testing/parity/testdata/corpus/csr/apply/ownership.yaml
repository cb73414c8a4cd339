shows: field ownership of applied conditions
rows: [csr.approval, csr.status, csr.conditions, patch.apply]
report: 11
steps:
- name: apply creates
  do: PATCH {csrs}/{id}?fieldManager=m
  type: apply
  body: {base: csr}
- steps:
  - pause: 1100ms
  - name: apply {says}
    do: PATCH {csrs}/{id}/{part}?fieldManager={manager}
    type: apply
    body: {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: "{id}", labels: {"l{case}": "yes"}}, status: "{status}"}
  for:
  - {says: Approved, part: approval, manager: appr, status: {conditions: [{type: Approved, status: "True"}]}}
  - {says: Failed, part: status, manager: sgn, status: {conditions: [{type: Failed, status: "True"}]}}
  - {says: no conditions, part: approval, manager: appr, status: {}}
  - {says: a certificate on approval, part: approval, manager: c, status: {certificate: "{b64:robot.cert.pem}"}}
  - {says: a certificate on status, part: status, manager: c, status: {certificate: "{b64:robot.cert.pem}"}}
  - {says: no certificate, part: status, manager: c, status: {}}
  - {says: a condition twice, part: approval, manager: appr, status: {conditions: [{type: Approved, status: "True"}, {type: Approved, status: "True"}]}}
  - {says: a condition without a type, part: approval, manager: appr, status: {conditions: [{status: "True"}]}}
  - {says: another reason by another manager, part: approval, manager: other, status: {conditions: [{type: Approved, status: "True", reason: Other}]}}
- name: read
  do: GET {csrs}/{id}
