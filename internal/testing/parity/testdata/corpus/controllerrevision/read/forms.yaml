shows: reading a ControllerRevision in every representation, without permission, and when it is missing
rows: [controllerrevision, content.table]
steps:
- name: create
  do: POST {revisions}
  body: {base: controllerrevision, set: {/metadata/ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: d, uid: u, controller: true}, {apiVersion: v1, kind: Pod, name: p, uid: v}]}}
- name: create one without an owner
  do: POST {revisions}
  body: {base: controllerrevision, set: {/metadata/name: y, /revision: 0}}
- name: create one with an owner that doesn't control
  do: POST {revisions}
  body: {base: controllerrevision, set: {/metadata/name: z, /metadata/ownerReferences: [{apiVersion: v1, kind: Pod, name: p, uid: v}]}}
- name: "{what} as {accept}"
  for:
    path: [{what: one, item: /x}, {what: all, item: ""}]
    accept: [json, yaml, protobuf, table, partial, partial-list, application/xml]
  do: GET {revisions}{item}
  accept: "{accept}"
- name: "GET {path}"
  for:
  - {path: "{revisions}/nope"}
  - {path: "{revisions}/x/status"}
  - {path: "{revisions}/x/scale"}
  - {path: "/apis/apps/v1/namespaces/{ns}-none/controllerrevisions"}
  - {path: "{revisions}/x?resourceVersion=0"}
  - {path: "{revisions}/x?resourceVersion=abc"}
  do: GET {path}
- name: "POST {path}"
  for:
  - {path: "{revisions}/x"}
  do: POST {path}
- name: "PUT {path}"
  for:
  - {path: "{revisions}"}
  do: PUT {path}
- name: "PATCH {path}"
  for:
  - {path: "{revisions}"}
  do: PATCH {path}
- name: "DELETE {path}"
  for:
  - {path: "{all-revisions}"}
  do: DELETE {path}
- name: bob asks, GET {path}
  for:
  - {path: "{revisions}"}
  - {path: "{all-revisions}"}
  - {path: "{revisions}?watch=true"}
  do: GET {path}
  as: bob
- name: bob asks, DELETE {path}
  for:
  - {path: "{revisions}/x"}
  do: DELETE {path}
  as: bob
- name: kubectl get {how}
  for: {how: ["", -o wide, x, -o name]}
  run: kubectl get controllerrevisions {how}
