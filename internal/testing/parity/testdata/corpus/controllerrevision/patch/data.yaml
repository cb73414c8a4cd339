shows: no patch type can change data
rows: [controllerrevision, patch.apply, patch.json, patch.merge, patch.strategic]
steps:
- name: create
  do: POST {revisions}
  body: {base: controllerrevision, set: {/data: {spec: {a: 1}}}}
- name: "{type}, {says}"
  for:
  - {type: merge, says: the revision, body: {revision: 2}}
  - {type: merge, says: the revision of null, body: {revision: null}}
  - {type: merge, says: a negative revision, body: {revision: -2}}
  - {type: merge, says: a revision of text, body: {revision: "2"}}
  - {type: merge, says: a label, body: {metadata: {labels: {a: b}}}}
  - {type: merge, says: more data, body: {data: {b: 1}}}
  - {type: merge, says: the same data, body: {data: {spec: {a: 1}}}}
  - {type: merge, says: data of null, body: {data: null}}
  - {type: merge, says: an unknown field, body: {frob: 1}}
  - {type: strategic, says: the revision, body: {revision: 3}}
  - {type: strategic, says: more data, body: {data: {b: 1}}}
  - {type: strategic, says: the same data, body: {data: {spec: {a: 1}}}}
  - {type: strategic, says: data replaced, body: {data: {$patch: replace, spec: {a: 1}}}}
  - {type: json-patch, says: the revision, body: [{op: replace, path: /revision, value: 4}]}
  - {type: json-patch, says: more data, body: [{op: add, path: /data/b, value: 4}]}
  - {type: json-patch, says: no data, body: [{op: remove, path: /data}]}
  - {type: json-patch, says: a test of data, body: [{op: test, path: /data/spec/a, value: 1}]}
  - {type: json-patch, says: data added and removed, body: [{op: add, path: /data/b, value: 4}, {op: remove, path: /data/b}]}
  do: PATCH {revisions}/x
  type: "{type}"
  body: "{body}"
- name: apply, {says}
  for:
  - {says: creates, name: y, at: /metadata/name, value: y}
  - {says: the same, name: y, at: /metadata/name, value: y}
  do: PATCH {revisions}/{name}?fieldManager=m
  type: apply
  body: {base: controllerrevision, set: {"{at}": "{value}"}}
- name: apply, another revision
  do: PATCH {revisions}/y?fieldManager=m
  type: apply
  body: {base: controllerrevision, set: {/metadata/name: y, /revision: 5}}
- name: apply, other data
  do: PATCH {revisions}/y?fieldManager=m
  type: apply
  body: {base: controllerrevision, set: {/metadata/name: y, /data: {a: 1}}}
- name: apply, without data
  do: PATCH {revisions}/y?fieldManager=m
  type: apply
  body: {base: controllerrevision, set: {/metadata/name: y, /data: null}}
- name: apply, one of another manager
  do: PATCH {revisions}/x?fieldManager=m
  type: apply
  body: {base: controllerrevision, set: {/data: {spec: {a: 1}}, /revision: 7}}
- name: apply by force
  do: PATCH {revisions}/x?fieldManager=m&force=true
  type: apply
  body: {base: controllerrevision, set: {/data: {spec: {a: 1}}, /revision: 7}}
- name: "{type}, the version {version}"
  for:
    version: [apps/v1beta1, apps/v1beta2, extensions/v1beta1]
    type: [merge, strategic]
  do: PATCH {revisions}/x
  type: "{type}"
  body: {apiVersion: "{version}", metadata: {labels: {version: "yes"}}}
- name: apply of the version {version}
  for: {version: [apps/v1beta1, apps/v1beta2]}
  do: PATCH {revisions}/x?fieldManager=v
  type: apply
  body: {apiVersion: "{version}", kind: ControllerRevision, metadata: {name: x, labels: {applied: "{case}"}}}
- name: sent as JSON
  do: PATCH {revisions}/x
  type: json
  body: {revision: 8}
- name: one that isn't there
  do: PATCH {revisions}/nope
  type: merge
  body: {revision: 8}
