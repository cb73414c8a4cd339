shows: every patch type, and field ownership with apply
rows: [namespace.patch, patch.merge, patch.strategic, patch.json, patch.apply]
steps:
- name: create
  do: POST {namespaces}
  body: {base: namespace}
- name: "{type}, {says}"
  for:
    type: [merge, strategic]
    what:
    - {says: a label, body: {metadata: {labels: {a: b}}}}
    - {says: no label of its name, body: {metadata: {labels: {kubernetes.io/metadata.name: null}}}}
    - {says: other finalizers, body: {spec: {finalizers: [example.com/a]}}}
    - {says: no finalizers, body: {spec: null}}
    - {says: a finalizer in metadata, body: {metadata: {finalizers: [example.com/b]}}}
    - {says: no finalizer in metadata, body: {metadata: {finalizers: null}}}
    - {says: a phase, body: {status: {phase: Terminating}}}
    - {says: another name, body: {metadata: {name: other}}}
    - {says: nothing, body: {}}
  do: PATCH {namespaces}/{id}
  type: "{type}"
  body: "{body}"
- name: JSON patch of {path}
  for:
  - {path: /metadata/labels/j, value: a}
  - {path: /spec/finalizers/0, value: example.com/a}
  - {path: /nope/nope, value: a}
  do: PATCH {namespaces}/{id}
  type: json-patch
  body: [{op: add, path: "{path}", value: "{value}"}]
- name: apply by {who}{q}
  for:
  - {who: one, q: "", labels: {mine: "1"}}
  - {who: another, q: "", labels: {mine: "2"}}
  - {who: another, q: "&force=true", labels: {mine: "2"}}
  - {who: nobody, q: "&fieldManager=", labels: {mine: "1"}}
  do: PATCH {namespaces}/{id}?fieldManager={who}{q}
  type: apply
  body: {base: namespace, set: {/metadata/labels: "{labels}"}}
- name: apply of finalizers
  do: PATCH {namespaces}/{id}?fieldManager=three
  type: apply
  body: {base: namespace, set: {/spec/finalizers: [example.com/a]}}
- name: apply of a new one
  do: PATCH {namespaces}/{id}-new?fieldManager=one
  type: apply
  body: {base: namespace, set: {/metadata/name: "{id}-new"}}
- name: a patch of one that isn't there
  do: PATCH {namespaces}/{id}-none
  type: merge
  body: {metadata: {labels: {a: b}}}
