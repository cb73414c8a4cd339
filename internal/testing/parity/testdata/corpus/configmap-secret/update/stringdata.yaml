shows: every kind of write merges stringData into data, and stringData is never stored
rows: [secret.stringdata]
steps:
- name: create in {type}
  for: {type: [json, protobuf]}
  do: POST {secrets}
  type: "{type}"
  body: {base: secret, set: {/metadata/name: "{type}", /stringData: {a: wins, b: "é"}}}
- name: replace
  do: PUT {secrets}/json
  body: {base: secret, set: {/metadata/name: json, /stringData: {c: put}}}
- name: patch, {says}
  for:
  - {says: merge, type: merge, patch: {stringData: {a: merge}}}
  - {says: strategic, type: strategic, patch: {stringData: {d: strategic}}}
  - {says: JSON, type: json-patch, patch: [{op: add, path: /stringData, value: {e: json}}]}
  - {says: no change, type: strategic, patch: {stringData: {e: json}}}
  - {says: an invalid key, type: strategic, patch: {stringData: {"a b": x}}}
  do: PATCH {secrets}/json?fieldManager={type}
  type: "{type}"
  body: "{patch}"
- name: patch in a dry run
  do: PATCH {secrets}/json?dryRun=All
  type: strategic
  body: {stringData: {a: dry}}
- name: list after the dry run
  do: GET {secrets}
- name: apply {says}
  for:
  - {says: a new Secret, manager: one, data: {a: x, b: x}}
  - {says: another value and fewer keys, manager: one, data: {a: z}}
  - {says: as another manager, manager: two, data: {a: w}}
  do: PATCH {secrets}/x?fieldManager={manager}
  type: apply
  body: {base: secret, remove: [/data], set: {/stringData: "{data}"}}
- name: the stored Secret {name}
  for: {name: [json, x]}
  etcd: {get: "/registry/secrets/{ns}/{name}"}
