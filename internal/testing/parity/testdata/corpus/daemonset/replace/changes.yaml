shows: which fields an update changes, keeps and cannot change
rows: [daemonset.replace, daemonset.selector]
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/annotations: {a: "1"}, /metadata/finalizers: [example.com/a], /spec/minReadySeconds: 3}}
- name: status is set
  do: PATCH {daemonsets}/x/status
  type: merge
  body: {status: {numberReady: 4}}
- pause: 1100ms
- name: replaced, nothing more said
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced, nothing more said"}}
- name: replaced, nothing but an annotation
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced, nothing but an annotation"}}
- name: replaced, {says}
  for:
  - {says: another status, at: /status, value: {numberReady: 9}}
  - {says: a status that is wrong, at: /status, value: {numberReady: -9}}
  - {says: another image, at: /spec/template/spec/containers/0/image, value: "img:2"}
  - {says: two containers, at: /spec/template/spec/containers, value: [{name: c, image: "img:2"}, {name: d, image: d}]}
  - {says: no containers, at: /spec/template/spec/containers, value: []}
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/annotations/n: "{says}", "{at}": "{value}"}}
- name: replaced, another selector
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced, another selector", /spec/selector: {matchLabels: {app: x, more: y}}, /spec/template/metadata/labels: {app: x, more: y}}}
- name: replaced, {says}
  for:
  - {says: no selector, at: /spec/selector, value: null}
  - {says: no template, at: /spec/template, value: null}
  - {says: no spec, at: /spec, value: null}
  - {says: more labels in the template, at: /spec/template/metadata/labels, value: {app: x, more: y}}
  - {says: finalizers, at: /metadata/finalizers, value: [example.com/b, example.com/a]}
  - {says: a finalizer that isn't qualified, at: /metadata/finalizers, value: [nodomain]}
  - {says: an owner, at: /metadata/ownerReferences, value: [{apiVersion: v1, kind: Pod, name: p, uid: u}]}
  - {says: an owner without uid, at: /metadata/ownerReferences, value: [{apiVersion: v1, kind: Pod, name: p}]}
  - {says: a wrong label, at: /metadata/labels, value: {-a: b}}
  - {says: OnDelete, at: /spec/updateStrategy, value: {type: OnDelete}}
  - {says: an unknown field, at: /spec/replicas, value: 3}
  - {says: a string for a number, at: /spec/minReadySeconds, value: "3"}
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/annotations/n: "{says}", "{at}": "{value}"}}
- name: replaced in YAML
  do: PUT {daemonsets}/x
  type: yaml
  accept: yaml
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced in YAML"}}
- name: replaced in protobuf
  do: PUT {daemonsets}/x
  type: protobuf
  accept: protobuf
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced in protobuf", /spec/minReadySeconds: 11}}
- name: replaced as a patch
  do: PUT {daemonsets}/x
  type: merge
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced as a patch"}}
- name: replaced by {text}
  for:
  - {text: "null"}
  - {text: "[]"}
  - {text: "{"}
  - {text: '"x"'}
  do: PUT {daemonsets}/x
  raw: "{text}"
- name: replaced by nothing
  do: PUT {daemonsets}/x
  raw: ""
- name: answered as a table
  do: PUT {daemonsets}/x
  accept: table
  body: {base: daemonset, set: {/metadata/annotations/n: "answered as a table"}}
