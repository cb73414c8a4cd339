shows: data is immutable, but revision and metadata are not
rows: [controllerrevision]
steps:
- name: create
  do: POST {revisions}
  save: {stored: "", uid: /metadata/uid}
  body: {base: controllerrevision, set: {/data: {spec: {a: 1}, b: [1]}}}
- name: replaced, the same data
  do: PUT {revisions}/x
  body: {base: "{stored}", remove: [/metadata/resourceVersion], set: {/metadata/annotations/n: "replaced, the same data"}}
- name: replaced, {says}
  for:
  - {says: another revision, at: /revision, value: 2}
  - {says: a smaller revision, at: /revision, value: 0}
  - {says: a negative revision, at: /revision, value: -1}
  - {says: other data, at: /data, value: {spec: {a: 2}, b: [1]}}
  - {says: more data, at: /data, value: {spec: {a: 1}, b: [1], c: 1}}
  - {says: the data in another order, at: /data, value: {b: [1], spec: {a: 1}}}
  - {says: the data with a fraction, at: /data, value: {spec: {a: 1.0}, b: [1]}}
  - {says: no data, at: /data, value: null}
  - {says: data that is a string, at: /data, value: s}
  do: PUT {revisions}/x
  body: {base: "{stored}", remove: [/metadata/resourceVersion], set: {/metadata/annotations/n: "{says}", "{at}": "{value}"}}
- name: replaced, other data and a negative revision
  do: PUT {revisions}/x
  body: {base: "{stored}", remove: [/metadata/resourceVersion], set: {/metadata/annotations/n: "replaced, other data and a negative revision", /data: {}, /revision: -2}}
- name: replaced, {says}
  for:
  - {says: labels, at: /metadata/labels, value: {a: b}}
  - {says: a wrong label, at: /metadata/labels, value: {-a: b}}
  - {says: an owner, at: /metadata/ownerReferences, value: [{apiVersion: apps/v1, kind: DaemonSet, name: d, uid: u, controller: true}]}
  - {says: a finalizer that isn't qualified, at: /metadata/finalizers, value: [nodomain]}
  - {says: an old version, at: /metadata/resourceVersion, value: "1"}
  - {says: a version that is no number, at: /metadata/resourceVersion, value: abc}
  - {says: another uid, at: /metadata/uid, value: u}
  - {says: another name, at: /metadata/name, value: y}
  - {says: another namespace, at: /metadata/namespace, value: other}
  - {says: another kind, at: /kind, value: DaemonSet}
  do: PUT {revisions}/x
  body: {base: "{stored}", remove: [/metadata/resourceVersion], set: {/metadata/annotations/n: "{says}", "{at}": "{value}"}}
- name: as it was stored, at the version of then
  do: PUT {revisions}/x
  body: {base: "{stored}", set: {/metadata/annotations/n: "as it was stored, at the version of then"}}
- name: one that isn't there
  do: PUT {revisions}/nope
  body: {base: controllerrevision, set: {/metadata/annotations/n: "one that isn't there", /metadata/name: nope}}
- name: data in protobuf, the same
  do: PUT {revisions}/x
  type: protobuf
  body: {base: controllerrevision, set: {/metadata/annotations/n: "data in protobuf, the same", /data: {spec: {a: 1}, b: [1]}}}
- name: read
  do: GET {revisions}/x
  save: {now: ""}
- name: five times at one version
  do: PUT {revisions}/x
  together: 5
  body: {base: "{now}", set: {/revision: 99}}
