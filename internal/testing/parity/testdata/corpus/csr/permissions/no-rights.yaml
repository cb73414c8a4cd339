shows: a user without permissions is forbidden on every endpoint
rows: [csr.permissions]
report: 10
steps:
- name: create
  do: POST {csrs}
  body: {base: csr}
- name: "{who} creates"
  for: {who: [bob, anonymous]}
  as: "{who}"
  do: POST {csrs}
  body: {base: csr}
- name: "{who} gets {path}"
  for:
    path: ["", "?watch=true", "/{id}", "/{id}/status", "/{id}/approval", "/{id}none"]
    who: [bob]
  as: "{who}"
  do: GET {csrs}{path}
- name: bob patches {part} with {says}
  for:
  - {says: an approval, part: /approval, body: {status: {conditions: [{type: Approved, status: "True"}]}}}
  - {says: a label on approval, part: /approval, body: {metadata: {labels: {a: b}}}}
  - {says: a certificate, part: /status, body: {status: {certificate: "{b64:robot.cert.pem}"}}}
  - {says: Failed, part: /status, body: {status: {conditions: [{type: Failed, status: "True"}]}}}
  - {says: a label on status, part: /status, body: {metadata: {labels: {a: b}}}}
  - {says: a label, part: "", body: {metadata: {labels: {a: b}}}}
  as: bob
  do: PATCH {csrs}/{id}{part}
  type: merge
  body: "{body}"
- name: bob puts {part}
  for: {part: ["", /status, /approval]}
  as: bob
  do: PUT {csrs}/{id}{part}
  body: {base: csr}
- name: bob deletes {path}
  for: {path: ["", "/{id}"]}
  as: bob
  do: DELETE {csrs}{path}
- name: bob applies {path}
  for: {path: ["/{id}", "/{id}none"]}
  as: bob
  do: PATCH {csrs}{path}?fieldManager=m
  type: apply
  body: {base: csr}
- name: alice, impersonated, {says}
  for:
  - {says: approves, part: /approval}
  - {says: signs, part: /status}
  do: PATCH {csrs}/{id}{part}
  type: merge
  headers: {Impersonate-User: alice}
  body: {metadata: {labels: {a: b}}}
- name: bob impersonates admin
  as: bob
  do: GET {csrs}/{id}
  headers: {Impersonate-User: admin, Impersonate-Group: system:masters}
