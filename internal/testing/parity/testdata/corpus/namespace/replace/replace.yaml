shows: an update changes metadata, but not spec.finalizers or status
rows: [namespace.replace]
steps:
- name: create
  do: POST {namespaces}
  save: {stored: "", uid: /metadata/uid}
  body: {base: namespace, set: {/metadata/labels: {a: b}}}
- name: replace with {says}
  for:
  - {says: other finalizers, at: /spec/finalizers, value: [example.com/a]}
  - {says: no finalizers, at: /spec/finalizers, value: null}
  - {says: finalizers that are wrong, at: /spec/finalizers, value: [nodomain]}
  - {says: another phase, at: /status/phase, value: Terminating}
  - {says: no labels, at: /metadata/labels, value: null}
  - {says: the wrong label of its name, at: /metadata/labels, value: {kubernetes.io/metadata.name: other}}
  - {says: a wrong label, at: /metadata/labels, value: {-a: b}}
  - {says: an annotation, at: /metadata/annotations, value: {a: b}}
  - {says: another name, at: /metadata/name, value: other}
  - {says: another uid, at: /metadata/uid, value: nope}
  - {says: another creation time, at: /metadata/creationTimestamp, value: "2020-01-01T00:00:00Z"}
  - {says: a deletion time, at: /metadata/deletionTimestamp, value: "2020-01-01T00:00:00Z"}
  - {says: an old version, at: /metadata/resourceVersion, value: "1"}
  - {says: a version that is no number, at: /metadata/resourceVersion, value: abc}
  do: PUT {namespaces}/{id}
  body: {base: "{stored}", remove: [/metadata/resourceVersion], set: {"{at}": "{value}"}}
- name: as it was stored, at the version of then
  do: PUT {namespaces}/{id}
  body: {base: "{stored}", set: {/metadata/labels: {c: d}}}
- name: nothing but a name
  do: PUT {namespaces}/{id}
  body: {base: namespace}
- name: the same again
  do: PUT {namespaces}/{id}
  body: {base: namespace}
- name: not really
  do: PUT {namespaces}/{id}?dryRun=All
  body: {base: namespace, set: {/metadata/labels: {dry: run}}}
- name: in protobuf
  do: PUT {namespaces}/{id}
  type: protobuf
  accept: protobuf
  body: {base: namespace, set: {/metadata/labels: {proto: buf}}}
- name: one that isn't there
  do: PUT {namespaces}/{id}-none
  body: {base: namespace, set: {/metadata/name: "{id}-none"}}
- name: what is there
  do: GET {namespaces}/{id}
