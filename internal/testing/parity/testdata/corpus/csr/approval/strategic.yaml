shows: conditions are an atomic list for a strategic merge patch and a map for apply
rows: [csr.approval, csr.status, csr.conditions, patch.strategic, patch.apply]
report: 4
steps:
- name: create
  do: POST {csrs}
  body: {base: csr}
- name: approve
  do: PATCH {csrs}/{id}/approval
  type: strategic
  body: {status: {conditions: [{type: Approved, status: "True"}]}}
- name: strategic, Failed on {part}
  for: {part: [approval, status]}
  do: PATCH {csrs}/{id}/{part}
  type: strategic
  body: {status: {conditions: [{type: Failed, status: "True", reason: r}]}}
- name: strategic, a directive on {part}
  for: {part: [approval, status]}
  do: PATCH {csrs}/{id}/{part}
  type: strategic
  body: {status: {conditions: [{type: Approved, $patch: delete}]}}
- name: create another
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}b"}}
- name: apply, {type} on {part}
  for:
  - {type: Approved, part: approval}
  - {type: Failed, part: status}
  do: PATCH {csrs}/{id}b/{part}?fieldManager=m
  type: apply
  body: {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: "{id}b", labels: {"{part}": "yes"}}, status: {conditions: [{type: "{type}", status: "True"}]}}
- name: read the other
  do: GET {csrs}/{id}b
