shows: /status changes status and metadata, but never the spec
rows: [daemonset.status, daemonset.generation, patch.apply]
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: replaced, {says}
  for:
  - {says: a counter, at: /status, value: {numberReady: 1}}
  - {says: the same status, at: /status, value: {numberReady: 1}}
  do: PUT {daemonsets}/x/status
  body: {base: daemonset, set: {/metadata/annotations/n: "{says}", "{at}": "{value}"}}
- name: replaced, another spec
  do: PUT {daemonsets}/x/status
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced, another spec", /spec/minReadySeconds: 6, /spec/template/spec/containers/0/image: "img:2", /status: {numberReady: 1}}}
- name: replaced, a wrong spec
  do: PUT {daemonsets}/x/status
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced, a wrong spec", /spec/minReadySeconds: -6, /status: {numberReady: 1}}}
- name: replaced, another selector
  do: PUT {daemonsets}/x/status
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced, another selector", /spec/selector: null, /status: {numberReady: 1}}}
- name: replaced, no spec
  do: PUT {daemonsets}/x/status
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced, no spec", /spec: null, /status: {numberReady: 1}}}
- name: replaced, a spec of a wrong type
  do: PUT {daemonsets}/x/status
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced, a spec of a wrong type", /spec: 5, /status: {numberReady: 1}}}
- name: replaced, labels and annotations
  do: PUT {daemonsets}/x/status
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced, labels and annotations", /metadata/labels: {a: b}, /metadata/annotations: {c: d}, /status: {numberReady: 1}}}
- name: replaced, the annotation of the generation
  do: PUT {daemonsets}/x/status
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced, the annotation of the generation", /metadata/annotations: {deprecated.daemonset.template.generation: "9"}, /status: {numberReady: 1}}}
- name: replaced, a wrong label
  do: PUT {daemonsets}/x/status
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced, a wrong label", /metadata/labels: {-a: b}, /status: {numberReady: 1}}}
- name: replaced, finalizers
  do: PUT {daemonsets}/x/status
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced, finalizers", /metadata/finalizers: [example.com/a], /status: {numberReady: 1}}}
- name: replaced, an owner
  do: PUT {daemonsets}/x/status
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced, an owner", /metadata/ownerReferences: [{apiVersion: v1, kind: Pod, name: p, uid: u}], /status: {numberReady: 1}}}
- name: replaced, an old version
  do: PUT {daemonsets}/x/status
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced, an old version", /metadata/resourceVersion: "1", /status: {numberReady: 1}}}
- name: replaced, another uid
  do: PUT {daemonsets}/x/status
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced, another uid", /metadata/uid: u, /status: {numberReady: 1}}}
- name: replaced, another name
  do: PUT {daemonsets}/x/status
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced, another name", /metadata/name: y, /status: {numberReady: 1}}}
- name: replaced, another kind
  do: PUT {daemonsets}/x/status
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced, another kind", /kind: Deployment}}
- name: replaced, nothing more
  do: PUT {daemonsets}/x/status
  body: {base: daemonset, set: {/metadata/annotations/n: "replaced, nothing more"}}
- name: JSON patch of the spec
  do: PATCH {daemonsets}/x/status
  type: json-patch
  body: [{op: replace, path: /spec/selector, value: null}, {op: add, path: /status/numberAvailable, value: 2}]
- name: applied, what another has written
  do: PATCH {daemonsets}/x/status?fieldManager=st
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, status: {numberReady: 4}}
- name: create another
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: y}}
- name: applied with a label and a spec
  do: PATCH {daemonsets}/y/status?fieldManager=st
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: y, labels: {st: "1"}}, spec: {minReadySeconds: 8}, status: {numberReady: 4}}
- name: applied without them
  do: PATCH {daemonsets}/y/status?fieldManager=st
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: y}}
- name: not really
  do: PATCH {daemonsets}/x/status?dryRun=All
  type: merge
  body: {status: {numberReady: 99}}
- name: as {accept}
  for: {accept: [yaml, protobuf, table]}
  do: PATCH {daemonsets}/x/status
  type: merge
  accept: "{accept}"
  body: {status: {numberMisscheduled: 3}}
- name: read
  do: GET {daemonsets}/x
