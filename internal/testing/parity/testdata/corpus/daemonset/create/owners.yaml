shows: owner references are validated individually and together
rows: [daemonset.create, definition.meta]
steps:
- name: owners, {says}
  for:
  - {says: one, value: [{apiVersion: v1, kind: Pod, name: p, uid: u1}]}
  - {says: one that controls and blocks, value: [{apiVersion: apps/v1, kind: Foo, name: p, uid: u1, controller: true, blockOwnerDeletion: true}]}
  - {says: one that does neither, value: [{apiVersion: apps/v1, kind: Foo, name: p, uid: u1, controller: false, blockOwnerDeletion: false}]}
  - {says: one without apiVersion, value: [{kind: Pod, name: p, uid: u1}]}
  - {says: one of a version with two slashes, value: [{apiVersion: a/b/c, kind: Pod, name: p, uid: u1}]}
  - {says: one without kind, value: [{apiVersion: v1, name: p, uid: u1}]}
  - {says: one without name, value: [{apiVersion: v1, kind: Pod, uid: u1}]}
  - {says: one without uid, value: [{apiVersion: v1, kind: Pod, name: p}]}
  - {says: one that is empty, value: [{}]}
  - {says: an event, value: [{apiVersion: v1, kind: Event, name: p, uid: u1}]}
  - {says: two that control, value: [{apiVersion: v1, kind: Pod, name: p, uid: u1, controller: true}, {apiVersion: v1, kind: Pod, name: q, uid: u2, controller: true}]}
  - {says: the same one twice, value: [{apiVersion: v1, kind: Pod, name: p, uid: u1}, {apiVersion: v1, kind: Pod, name: p, uid: u1}]}
  - {says: an unknown field, value: [{apiVersion: v1, kind: Pod, name: p, uid: u1, frob: 1}]}
  - {says: an object, value: {apiVersion: v1}}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{case}", /metadata/ownerReferences: "{value}"}}
