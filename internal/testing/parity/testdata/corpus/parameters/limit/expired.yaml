shows: an expired continue token returns a new one, which continues from the current state
rows: [parameter.limit, parameter.resourceversion]
report: 71
# Few scenarios use this profile's servers, so compacting etcd here affects no other scenario.
profile: upstream-gates
steps:
- name: create {name}
  for: {name: [a, b, c, d]}
  do: POST {daemonsets}
  save: {rv: /metadata/resourceVersion}
  body: {base: daemonset, set: {/metadata/name: "{name}"}}
- name: create CSR {name}
  for: {name: [a, b, c, d]}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{name}", /metadata/labels: {id: "{id}"}}}
- name: the first DaemonSet
  do: GET {daemonsets}?limit=1
  save: {ds: /metadata/continue}
- name: the first CSR
  do: GET {csrs}?limit=1&labelSelector=id%3D{id}
  save: {csr: /metadata/continue}
- name: a change
  do: PATCH {daemonsets}/c
  type: merge
  body: {spec: {minReadySeconds: 1}}
- name: a change of a CSR
  do: PATCH {csrs}/c
  type: merge
  save: {now: /metadata/resourceVersion}
  body: {metadata: {annotations: {a: b}}}
- etcd: {compact: true}
- name: the second DaemonSet, the cache still knows the old state
  do: GET {daemonsets}?limit=1
  query: {continue: "{ds}"}
- name: the second CSR, the cache still knows the old state
  do: GET {csrs}?limit=1&labelSelector=id%3D{id}
  query: {continue: "{csr}"}
# This key tells the server that all earlier revisions were compacted. Each kind's cache checks it every 15 seconds.
- etcd: {put: compact_rev_key, value: "99999999"}
- do: GET {daemonsets}?limit=1
  query: {continue: "{ds}"}
  until: {code: 410}
- do: GET {csrs}?limit=1&labelSelector=id%3D{id}
  query: {continue: "{csr}"}
  until: {code: 410}
- name: "{says}, which is forgotten"
  for:
  - {says: a list of a version, q: "resourceVersion={rv}&resourceVersionMatch=Exact"}
  - {says: a first page of a version, q: "resourceVersion={rv}&limit=1&resourceVersionMatch=Exact"}
  - {says: a page of a version or newer, q: "resourceVersion={rv}&limit=1"}
  - {says: version 1, q: "resourceVersion=1&resourceVersionMatch=Exact"}
  do: GET {daemonsets}?{q}
- name: a watch from an old version, which the cache still knows
  do: GET {daemonsets}?watch=true&timeoutSeconds=1&resourceVersion={rv}
- name: an old token as {as}
  for: {as: [table, partial-list, protobuf, yaml]}
  do: GET {daemonsets}?limit=1
  accept: "{as}"
  query: {continue: "{ds}"}
- name: an old token without a limit
  do: GET {daemonsets}
  query: {continue: "{ds}"}
- name: an old token, indented
  do: GET {daemonsets}?pretty=true
  query: {continue: "{ds}"}
- name: an old token for a deletion
  do: DELETE {daemonsets}?limit=1
  query: {continue: "{ds}"}
- name: an old token
  do: GET {daemonsets}?limit=1
  query: {continue: "{ds}"}
  save: {ds: /metadata/continue}
- name: the token of the error
  do: GET {daemonsets}?limit=1
  query: {continue: "{ds}"}
  save: {ds: /metadata/continue}
- name: and on
  do: GET {daemonsets}
  query: {continue: "{ds}"}
- name: an old token of CSRs
  do: GET {csrs}?limit=1&labelSelector=id%3D{id}
  query: {continue: "{csr}"}
  save: {csr: /metadata/continue}
- name: the token of the error, CSRs
  do: GET {csrs}?limit=2&labelSelector=id%3D{id}
  query: {continue: "{csr}"}
  save: {csr: /metadata/continue}
- name: and on, CSRs
  do: GET {csrs}?labelSelector=id%3D{id}
  query: {continue: "{csr}"}
