shows: all pages come from one snapshot, despite writes between them
rows: [parameter.limit]
steps:
- name: create {name}
  for: {name: [a, b, c, d, e]}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{name}", /metadata/labels: {even: "{name}"}}}
- name: limit {says}
  for:
  - {says: "0", limit: 0}
  - {says: "1", limit: 1}
  - {says: "4", limit: 4}
  - {says: "5", limit: 5}
  - {says: "6", limit: 6}
  - {says: below zero, limit: -1}
  - {says: the largest, limit: 9223372036854775807}
  - {says: larger than that, limit: 9223372036854775808}
  - {says: a word, limit: abc}
  - {says: empty, limit: ""}
  - {says: a fraction, limit: "1.5"}
  - {says: in hexadecimal, limit: "0x2"}
  - {says: with a plus, limit: "+2"}
  do: GET {daemonsets}
  query: {limit: "{limit}"}
  accept: partial-list
- name: limit twice
  do: GET {daemonsets}?limit=1&limit=2
  accept: partial-list
- name: limit {says}
  for:
  - {says: with a label, query: "labelSelector=even%20in%20(a,c,e)"}
  - {says: with a name, query: fieldSelector=metadata.name%3Dc}
  - {says: with another name, query: fieldSelector=metadata.name!%3Da}
  - {says: from version 0, query: resourceVersion=0}
  - {says: from version 0 or newer, query: resourceVersion=0&resourceVersionMatch=NotOlderThan}
  do: GET {daemonsets}?limit=2&{query}
  accept: partial-list
- name: limit 2 as {as}
  for: {as: [json, table, protobuf, yaml]}
  do: GET {daemonsets}?limit=2&labelSelector=even
  accept: "{as}"
- name: the first page
  do: GET {daemonsets}?limit=2
  save: {next: /metadata/continue, rv: /metadata/resourceVersion}
- name: one of the second page goes
  do: DELETE {daemonsets}/c
- name: one of the second page changes
  do: PATCH {daemonsets}/d
  type: merge
  body: {spec: {minReadySeconds: 1}}
- name: one comes
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: cc}}
- name: the second page
  do: GET {daemonsets}?limit=2
  query: {continue: "{next}"}
- name: the second page again, with limit {limit}
  for: {limit: [0, 1, 3, 9]}
  do: GET {daemonsets}?limit={limit}
  query: {continue: "{next}"}
  accept: partial-list
- name: the second page {says}
  for:
  - {says: of another selector, query: labelSelector=even%3De}
  - {says: with its version, query: "resourceVersion={rv}"}
  - {says: with version 0, query: resourceVersion=0}
  - {says: with a match, query: "resourceVersionMatch=Exact&resourceVersion={rv}"}
  - {says: with a match and no version, query: resourceVersionMatch=NotOlderThan}
  - {says: as a watch, query: watch=true&timeoutSeconds=1}
  do: GET {daemonsets}?limit=2&{query}
  query: {continue: "{next}"}
  accept: partial-list
- name: a token of the namespace, in all namespaces
  do: GET {all-daemonsets}?limit=2&labelSelector=none
  query: {continue: "{next}"}
- name: a token of DaemonSets, for CSRs
  do: GET {csrs}?limit=1&labelSelector=none
  query: {continue: "{next}"}
- name: a first page by version
  do: GET {daemonsets}?limit=1&resourceVersion={rv}
- name: a first page of just that version
  do: GET {daemonsets}?limit=3&resourceVersion={rv}&resourceVersionMatch=Exact
  save: {exact: /metadata/continue}
- name: the second page of just that version
  do: GET {daemonsets}
  query: {continue: "{exact}"}
- name: a watch with a limit
  do: GET {daemonsets}?limit=1&watch=true&resourceVersion=0&timeoutSeconds=1
- name: a read with a limit
  do: GET {daemonsets}/a?limit=abc
- name: delete two of them
  do: DELETE {daemonsets}?limit=2
- name: what is left
  do: GET {daemonsets}
  accept: partial-list
