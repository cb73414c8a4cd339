shows: a JSON Patch cannot replace an unset template metadata field, or add an annotation without its map
rows: [patch.json]
report: 49
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: "{says}"
  for:
  - {says: add a creation time of null, op: {op: add, path: /spec/template/metadata/creationTimestamp, value: null}}
  - {says: replace the creation time by null, op: {op: replace, path: /spec/template/metadata/creationTimestamp, value: null}}
  - {says: test the creation time against null, op: {op: test, path: /spec/template/metadata/creationTimestamp, value: null}}
  - {says: remove the creation time, op: {op: remove, path: /spec/template/metadata/creationTimestamp}}
  - {says: an annotation of the template, op: {op: add, path: /spec/template/metadata/annotations/kubectl.kubernetes.io~1restartedAt, value: now}}
  - {says: an annotation of the object, op: {op: add, path: /metadata/annotations/kubectl.kubernetes.io~1restartedAt, value: now}}
  do: PATCH {daemonsets}/x
  type: json-patch
  body: ["{op}"]
