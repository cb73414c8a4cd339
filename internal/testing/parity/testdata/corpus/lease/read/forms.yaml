shows: a Lease in every representation, and as stored
rows: [lease.read, lease.columns, lease.list, content.out]
steps:
- name: create {name}
  for: [{name: a, spec: {holderIdentity: ada, renewTime: "2026-01-02T03:04:06.000001Z"}}, {name: b, spec: {}}]
  do: POST {leases}
  save: {rv: /metadata/resourceVersion}
  body: {base: lease, set: {/metadata/name: "{name}", /metadata/labels: {id: "{id}", name: "{name}"}, /spec: "{spec}"}}
- name: read {path} as {accept}
  for:
    path: [/a, /b, ""]
    accept: [json, yaml, protobuf, cbor, table, partial, partial-list, text/html]
  do: GET {leases}{path}
  accept: "{accept}"
- name: read at {says}
  for:
  - {says: version 0, q: resourceVersion=0}
  - {says: its version, q: "resourceVersion={rv}"}
  - {says: a version that is a text, q: resourceVersion=abc}
  do: GET {leases}/b?{q}
- name: list, {says}
  for:
  - {says: by name, q: fieldSelector=metadata.name%3Da}
  - {says: by holder, q: fieldSelector=spec.holderIdentity%3Dada}
  - {says: by label, q: labelSelector=name%3Da}
  - {says: the first, q: limit=1}
  - {says: at version 0, q: resourceVersion=0}
  do: GET {leases}?{q}
  accept: partial-list
- name: list all namespaces
  do: GET {all-leases}?labelSelector=id%3D{id}
- name: what is stored
  etcd: {get: "/registry/leases/{ns}/a"}
- name: "{method} {path}"
  for:
  - {method: GET, path: /nope}
  - {method: GET, path: /a/status}
  - {method: POST, path: /a}
  - {method: PUT, path: ""}
  - {method: PATCH, path: ""}
  do: "{method} {leases}{path}"
- name: bob asks, {path}
  for: {path: ["", /a, "?watch=true"]}
  do: GET {leases}{path}
  as: bob
