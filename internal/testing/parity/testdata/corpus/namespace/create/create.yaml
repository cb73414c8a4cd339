shows: a new namespace is Active, has a finalizer, and is labeled with its name
rows: [namespace.create]
steps:
- name: create with {says}
  for:
  - {says: a name alone, at: /metadata/labels, value: null}
  - {says: the wrong label of its name, at: /metadata/labels, value: {kubernetes.io/metadata.name: other, a: b}}
  - {says: a finalizer of its own, at: /spec/finalizers, value: [example.com/a]}
  - {says: the usual finalizer and another, at: /spec/finalizers, value: [kubernetes, example.com/a]}
  - {says: the usual finalizer twice, at: /spec/finalizers, value: [kubernetes, kubernetes]}
  - {says: a finalizer that isn't qualified, at: /spec/finalizers, value: [nodomain]}
  - {says: a finalizer that is no name, at: /spec/finalizers, value: ["a b/c"]}
  - {says: no finalizers, at: /spec, value: {finalizers: []}}
  - {says: a finalizer in metadata, at: /metadata/finalizers, value: [example.com/a]}
  - {says: a finalizer in metadata that isn't qualified, at: /metadata/finalizers, value: [nodomain]}
  - {says: a phase, at: /status/phase, value: Terminating}
  - {says: conditions, at: /status/conditions, value: [{type: NamespaceContentRemaining, status: "True"}]}
  - {says: a deletion time, at: /metadata/deletionTimestamp, value: "2020-01-01T00:00:00Z"}
  - {says: a version, at: /metadata/resourceVersion, value: "5"}
  - {says: a uid, at: /metadata/uid, value: nope}
  - {says: a namespace, at: /metadata/namespace, value: default}
  - {says: a wrong label, at: /metadata/labels, value: {-a: b}}
  - {says: a wrong annotation, at: /metadata/annotations, value: {-a: b}}
  - {says: an unknown field, at: /spec/frob, value: 1}
  - {says: another kind, at: /kind, value: DaemonSet}
  - {says: another version, at: /apiVersion, value: v2}
  do: POST {namespaces}
  body: {base: namespace, set: {/metadata/name: "{id}-{case}", "{at}": "{value}"}}
- name: create with the name {says}
  for:
  - {says: that there is none of, name: ""}
  - {says: with capitals, name: Abc}
  - {says: with a dot, name: a.b}
  - {says: with 64 characters, name: "{repeat:64:n}"}
  - {says: of one that is there, name: "{id}-c1"}
  - {says: default, name: default}
  do: POST {namespaces}
  body: {base: namespace, set: {/metadata/name: "{name}"}}
- name: create with a generated name, {says}
  for:
  - {says: without labels, prefix: "{id}-", labels: null}
  - {says: with a label of another name, prefix: "{id}-", labels: {kubernetes.io/metadata.name: other}}
  - {says: with capitals, prefix: Abc-, labels: null}
  - {says: that is cut, prefix: "{repeat:70:n}", labels: null}
  do: POST {namespaces}
  body: {base: namespace, remove: [/metadata/name], set: {/metadata/generateName: "{prefix}", /metadata/labels: "{labels}"}}
- name: create, {q}
  for: {q: [dryRun=All, dryRun=Some, fieldValidation=Strict, fieldManager=m]}
  do: POST {namespaces}?{q}
  body: {base: namespace, set: {/metadata/name: "{id}-q{case}", /spec/frob: 1}}
- name: create in {type}, answered in {accept}
  for:
  - {type: protobuf, accept: protobuf}
  - {type: yaml, accept: yaml}
  - {type: json, accept: table}
  - {type: json, accept: partial}
  do: POST {namespaces}
  type: "{type}"
  accept: "{accept}"
  body: {base: namespace, set: {/metadata/name: "{id}-t{case}"}}
- name: create without kind and version
  do: POST {namespaces}
  body: {metadata: {name: "{id}-bare"}}
- name: create without anything
  do: POST {namespaces}
  body: {}
- name: create without rights
  do: POST {namespaces}
  as: bob
  body: {base: namespace}
- name: create five times at once
  do: POST {namespaces}
  together: 5
  body: {base: namespace, set: {/metadata/name: "{id}-once"}}
- name: what is stored
  etcd: {get: "/registry/namespaces/{id}-c1"}
