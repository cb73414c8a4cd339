shows: an update changes labels and annotations, and must match the existing object
rows: [csr.replace]
steps:
- name: create
  do: POST {csrs}
  body: {base: csr}
- name: replace, {says}
  for:
  - {says: a label, at: /metadata/labels, value: {a: b}}
  - {says: an annotation, at: /metadata/annotations/a, value: b}
  - {says: a finalizer, at: /metadata/finalizers, value: [example.com/wait]}
  - {says: a finalizer without a slash, at: /metadata/finalizers, value: [wait]}
  - {says: no finalizer, at: /metadata/labels, value: {finalizer: none}}
  - {says: an owner, at: /metadata/ownerReferences, value: [{apiVersion: v1, kind: Node, name: n, uid: u}]}
  - {says: an owner without uid, at: /metadata/ownerReferences, value: [{apiVersion: v1, kind: Node, name: n}]}
  - {says: another name, at: /metadata/name, value: "{id}y"}
  - {says: no name, at: /metadata/name, value: ""}
  - {says: another uid, at: /metadata/uid, value: u}
  - {says: an old version, at: /metadata/resourceVersion, value: "1"}
  - {says: a version that is no number, at: /metadata/resourceVersion, value: x}
  - {says: a generation, at: /metadata/generation, value: 5}
  - {says: a time of creation, at: /metadata/creationTimestamp, value: "2001-02-03T04:05:06Z"}
  - {says: a namespace, at: /metadata/namespace, value: default}
  - {says: a label that is wrong, at: /metadata/labels, value: {"a b": c}}
  - {says: another kind, at: /kind, value: Pod}
  do: PUT {csrs}/{id}
  body: {base: csr, set: {/metadata/annotations/step: "{case}", "{at}": "{value}"}}
- name: replace one that isn't there
  do: PUT {csrs}/{id}none
  body: {base: csr, set: {/metadata/name: "{id}none"}}
- name: replace {part} of one that isn't there
  for: {part: [status, approval]}
  do: PUT {csrs}/{id}none/{part}
  body: {base: csr, set: {/metadata/name: "{id}none"}}
