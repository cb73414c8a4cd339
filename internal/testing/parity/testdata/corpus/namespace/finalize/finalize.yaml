shows: spec.finalizers is changed through the /finalize subresource
rows: [namespace.finalize]
steps:
- name: create
  do: POST {namespaces}
  save: {stored: ""}
  body: {base: namespace}
- name: finalize with {says}
  for:
  - {says: another finalizer, at: /spec/finalizers, value: [kubernetes, example.com/a]}
  - {says: a finalizer that isn't qualified, at: /spec/finalizers, value: [nodomain]}
  - {says: a finalizer that is no name, at: /spec/finalizers, value: ["a b/c"]}
  - {says: a finalizer twice, at: /spec/finalizers, value: [kubernetes, kubernetes]}
  - {says: labels, at: /metadata/labels, value: {a: b}}
  - {says: a wrong label, at: /metadata/labels, value: {-a: b}}
  - {says: a phase, at: /status/phase, value: Terminating}
  - {says: an old version, at: /metadata/resourceVersion, value: "1"}
  - {says: another uid, at: /metadata/uid, value: nope}
  - {says: another name, at: /metadata/name, value: other}
  - {says: another kind, at: /kind, value: DaemonSet}
  - {says: none, at: /spec/finalizers, value: []}
  do: PUT {namespaces}/{id}/finalize
  body: {base: "{stored}", remove: [/metadata/resourceVersion], set: {"{at}": "{value}"}}
- name: finalize, {q}
  for: {q: [dryRun=All, fieldManager=m, fieldValidation=Strict]}
  do: PUT {namespaces}/{id}/finalize?{q}
  body: {base: namespace, set: {/spec/finalizers: ["example.com/{case}"], /spec/frob: 1}}
- name: finalize in protobuf
  do: PUT {namespaces}/{id}/finalize
  type: protobuf
  accept: protobuf
  body: {base: namespace, set: {/spec/finalizers: [kubernetes]}}
- name: "a patch of finalize, {type}"
  for: {type: [merge, strategic, json-patch, apply]}
  do: PATCH {namespaces}/{id}/finalize?fieldManager=m
  type: "{type}"
  body: {spec: {finalizers: []}}
- name: finalize one that isn't there
  do: PUT {namespaces}/{id}-none/finalize
  body: {base: namespace, set: {/metadata/name: "{id}-none"}}
- name: finalize without rights
  do: PUT {namespaces}/{id}/finalize
  as: bob
  body: {base: namespace}
- name: the usual finalizer goes while nobody deletes it
  do: PUT {namespaces}/{id}/finalize
  body: {base: namespace}
- name: its deletion
  do: DELETE {namespaces}/{id}
- name: its deletion again
  do: DELETE {namespaces}/{id}
- name: it is gone
  do: GET {namespaces}/{id}
