shows: paginated lists of CSRs and of all DaemonSets
rows: [parameter.limit]
alone: true
steps:
- name: create CSR {name}
  for: {name: [a, b, c]}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{name}", /metadata/labels: {in: "{name}"}}}
- name: limit {limit}
  for: {limit: [0, 1, 2, 3, -1, x]}
  do: GET {csrs}?limit={limit}
  accept: partial-list
- name: the first
  do: GET {csrs}?limit=1
  save: {next: /metadata/continue}
- name: the first by signer
  do: GET {csrs}?limit=1&fieldSelector=spec.signerName%3Dexample.com/robot
  accept: partial-list
- name: the second goes
  do: DELETE {csrs}/b
- name: the second page
  do: GET {csrs}?limit=1
  query: {continue: "{next}"}
  save: {third: /metadata/continue}
- name: the third page
  do: GET {csrs}?limit=1
  query: {continue: "{third}"}
- name: the third page as a table
  do: GET {csrs}?limit=1
  query: {continue: "{third}"}
  accept: table
- name: a second namespace
  do: POST {namespaces}
  only: [/metadata/name]
  body: {base: namespace, set: {/metadata/name: "a{id}"}}
- name: create {name} in {in}
  for:
  - {name: a, in: "{ns}"}
  - {name: b, in: "{ns}"}
  - {name: a, in: "a{id}"}
  do: POST /apis/apps/v1/namespaces/{in}/daemonsets
  body: {base: daemonset, set: {/metadata/name: "{name}"}}
- name: the first of all DaemonSets
  do: GET {all-daemonsets}?limit=1
  save: {next: /metadata/continue}
  accept: partial-list
- name: the second of all DaemonSets
  do: GET {all-daemonsets}?limit=1
  query: {continue: "{next}"}
  save: {next: /metadata/continue}
  accept: partial-list
- name: the third of all DaemonSets
  do: GET {all-daemonsets}?limit=1
  query: {continue: "{next}"}
  accept: partial-list
- name: delete CSRs, one
  do: DELETE {csrs}?limit=1
- name: the CSR that is left
  do: GET {csrs}
- name: delete the rest
  do: DELETE {csrs}
