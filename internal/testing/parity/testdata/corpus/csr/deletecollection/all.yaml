shows: deletecollection with and without a selector
alone: true
rows: [csr.deletecollection]
steps:
- name: delete none
  do: DELETE {csrs}
- name: create {x}
  for: {x: [a, b, c, d]}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{x}", /metadata/labels: {x: "{x}"}, /spec/signerName: "example.com/{x}"}}
- name: delete, {says}
  for:
  - {says: a label, query: "labelSelector=x%3Da", body: {}}
  - {says: a signer, query: "fieldSelector=spec.signerName%3Dexample.com/b", body: {}}
  - {says: a field that is none, query: "fieldSelector=spec.frob%3Db", body: {}}
  - {says: a dry run, query: "dryRun=All", body: {}}
  - {says: a uid that fits none, query: "", body: {preconditions: {uid: x}}}
  - {says: foreground, query: "labelSelector=x%3Dc", body: {propagationPolicy: Foreground}}
  do: DELETE {csrs}?{query}
  body: "{body}"
- name: list what is left
  do: GET {csrs}
- name: delete the rest
  do: DELETE {csrs}
- name: list none
  do: GET {csrs}
