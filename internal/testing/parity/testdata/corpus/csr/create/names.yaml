shows: a name can be any valid path segment
rows: [csr.create]
report: 7
steps:
- name: create, {says}
  for:
  - {says: spaces and a sum, value: "CSR_FOR_{id} 2026-04-23 16:10:18.32 +0000 UTC m=+120.76"}
  - {says: capitals and a space, value: "UPPER CASE {id}"}
  - {says: an accent, value: "é{id}"}
  - {says: signs of a URL, value: "{id}a?b#c"}
  - {says: 254 letters, value: "{id}{repeat:254:n}"}
  - {says: 5000 letters, value: "{id}{repeat:5000:n}"}
  - {says: a slash, value: "{id}a/b"}
  - {says: a percent sign, value: "{id}a%b"}
  - {says: a point, value: .}
  - {says: two points, value: ..}
  - {says: three points, value: "...{id}"}
  - {says: a colon, value: "node:{id}"}
  - {says: a line break, value: "{id}\nb"}
  - {says: a quotation mark, value: "{id}\"b\""}
  - {says: only a space behind, value: "{id} "}
  - {says: nothing, value: ""}
  - {says: a name that is null, value: null}
  - {says: a number, value: 17}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{value}"}}
- name: create under {says}
  for:
  - {says: a prefix with capitals, value: "Node CSR_"}
  - {says: a prefix of 300 letters, value: "{repeat:300:p}"}
  - {says: a prefix with a slash, value: "a/"}
  - {says: a prefix with a percent sign, value: "a%"}
  - {says: a prefix of a point, value: "."}
  do: POST {csrs}
  body: {base: csr, remove: [/metadata/name], set: {/metadata/generateName: "{value}"}}
- name: a name and a prefix
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}both", /metadata/generateName: other-}}
- name: the same name again
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}both"}}
- name: a namespace
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}ns", /metadata/namespace: default}}
- name: "{says}, encoded"
  steps:
  - name: read {says}
    do: GET {csrs}/{path}
  - name: approve {says}
    do: PATCH {csrs}/{path}/approval
    type: merge
    body: {status: {conditions: [{type: Approved, status: "True"}]}}
  - name: delete {says}
    do: DELETE {csrs}/{path}
  for:
  - {says: spaces and a sum, path: "CSR_FOR_{id}%202026-04-23%2016:10:18.32%20+0000%20UTC%20m=+120.76"}
  - {says: all of it escaped, path: "UPPER%20CASE%20{id}"}
  - {says: an accent, path: "%C3%A9{id}"}
  - {says: signs of a URL, path: "{id}a%3Fb%23c"}
  - {says: a slash, path: "{id}a%2Fb"}
  - {says: a percent sign, path: "{id}a%25b"}
