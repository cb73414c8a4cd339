shows: a CSR is returned as it was stored
rows: [csr.read]
steps:
- name: create
  do: POST {csrs}
  body: {base: csr, set: {/metadata/annotations: {note: x}, /spec/expirationSeconds: 3600}}
- name: read
  do: GET {csrs}/{id}
- name: read as {accept}
  for: {accept: [yaml, protobuf, table, partial]}
  do: GET {csrs}/{id}
  accept: "{accept}"
- name: "read {says}"
  for:
  - {says: one that isn't there, path: "{id}none"}
  - {says: with a version of 0, path: "{id}?resourceVersion=0"}
  - {says: with a version that is none, path: "{id}?resourceVersion=x"}
  - {says: with a slash at the end, path: "{id}/"}
  - {says: a part that there is not, path: "{id}/scale"}
  - {says: the status, path: "{id}/status"}
  - {says: the approval, path: "{id}/approval"}
  - {says: the status of none, path: "{id}none/status"}
  - {says: the approval of none, path: "{id}none/approval"}
  do: GET {csrs}/{path}
- name: read in a namespace
  do: GET /apis/certificates.k8s.io/v1/namespaces/default/certificatesigningrequests/{id}
- name: read by an old version
  do: GET /apis/certificates.k8s.io/v1beta1/certificatesigningrequests/{id}
- name: create on {path}
  for: {path: [status, approval]}
  do: POST {csrs}/{id}/{path}
  body: {base: csr}
- name: delete {path}
  for: {path: [status, approval]}
  do: DELETE {csrs}/{id}/{path}
