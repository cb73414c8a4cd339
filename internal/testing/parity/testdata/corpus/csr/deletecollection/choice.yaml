shows: deletecollection by label, signer and limit keeps objects that have finalizers
rows: [csr.deletecollection, csr.signername]
steps:
- name: create {n}
  for:
  - {n: a, signer: one, finalizers: null}
  - {n: b, signer: one, finalizers: [example.com/hold]}
  - {n: c, signer: two, finalizers: null}
  - {n: d, signer: two, finalizers: null}
  - {n: e, signer: two, finalizers: null}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}-{n}", /metadata/labels: {of: "{id}"}, /metadata/finalizers: "{finalizers}", /spec/signerName: "{id}.example.com/{signer}"}}
- name: delete {says}
  for:
  - {says: by a signer that is none, query: "fieldSelector=spec.signerName%3D{id}"}
  - {says: by the user, query: "fieldSelector=spec.username%3Dadmin"}
  - {says: one signer, query: "fieldSelector=spec.signerName%3D{id}.example.com/one"}
  - {says: one signer again, query: "fieldSelector=spec.signerName%3D{id}.example.com/one"}
  - {says: "one of the others, by a limit", query: "labelSelector=of%3D{id}&fieldSelector=spec.signerName%3D{id}.example.com/two&limit=1"}
  do: DELETE {csrs}?{query}
- name: delete the rest, as a table
  do: DELETE {csrs}?labelSelector=of%3D{id}
  accept: table
- name: what is left
  do: GET {csrs}?labelSelector=of%3D{id}
- name: it is let go
  do: PATCH {csrs}/{id}-b/status
  type: merge
  body: {metadata: {finalizers: null}}
- name: as bob
  as: bob
  do: DELETE {csrs}?fieldSelector=spec.signerName%3D{id}.example.com/one
