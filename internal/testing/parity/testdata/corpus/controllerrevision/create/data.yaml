shows: data is required and may be any object
rows: [controllerrevision]
steps:
- name: data that is {says}
  for:
  - {says: null, value: null}
  - {says: an empty object, value: {}}
  - {says: a string, value: s}
  - {says: an empty string, value: ""}
  - {says: a number, value: 5}
  - {says: a boolean, value: true}
  - {says: a list, value: [1]}
  - {says: a DaemonSet, value: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: q, creationTimestamp: null}, spec: {frob: 1}}}
  - {says: of an unknown kind, value: {apiVersion: x/v1, kind: Foo}}
  - {says: of a kind alone, value: {kind: Foo}}
  - {says: full of odd values, value: {z: null, f: 1.50, e: 1e400, big: 123456789012345678901234567890, l: [{}, null], "": "<&>é", b: [true]}}
  - {says: in an order of its own, value: {z: 1, a: 2, m: {z: 1, a: 2}}}
  do: POST {revisions}
  body: {base: controllerrevision, set: {/metadata/name: "{case}", /data: "{value}"}}
- name: read {name}
  for: {name: [c2, c8, c11, c12]}
  do: GET {revisions}/{name}
- name: no data
  do: POST {revisions}
  body: {base: controllerrevision, remove: [/data]}
- name: data with a field twice
  do: POST {revisions}
  raw: '{"apiVersion":"apps/v1","kind":"ControllerRevision","metadata":{"name":"twice"},"data":{"a":1,"a":2},"revision":1}'
- name: data with a field twice, Strict
  do: POST {revisions}?fieldValidation=Strict
  raw: '{"apiVersion":"apps/v1","kind":"ControllerRevision","metadata":{"name":"strict"},"data":{"a":1,"a":2},"revision":1}'
- name: data in protobuf
  do: POST {revisions}
  type: protobuf
  accept: protobuf
  body: {base: controllerrevision, set: {/metadata/name: proto}}
- name: data in YAML
  do: POST {revisions}
  type: yaml
  accept: yaml
  body: {base: controllerrevision, set: {/metadata/name: yaml}}
- name: data with white space
  do: POST {revisions}
  raw: '{"apiVersion":"apps/v1","kind":"ControllerRevision","metadata":{"name":"space"},"data": { "b" : 1 ,  "a":  [ ] },"revision":1}'
- name: the stored form of {name}
  for: {name: [c2, c8, proto, space]}
  etcd: {get: "/registry/controllerrevisions/{ns}/{name}"}
