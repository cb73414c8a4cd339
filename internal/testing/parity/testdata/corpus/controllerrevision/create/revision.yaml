shows: revision is a non-negative 64-bit integer, and validation errors are reported in order
rows: [controllerrevision]
steps:
- name: revision {value}
  for: {value: [0, 1, 9223372036854775807, 9223372036854775808, -1, -9223372036854775808, 1.0, 1.5, 1e3, "7", true, null]}
  do: POST {revisions}
  body: {base: controllerrevision, set: {/metadata/name: "{case}", /revision: "{value}"}}
- name: no revision
  do: POST {revisions}
  body: {base: controllerrevision, remove: [/revision]}
- name: a name that is wrong
  do: POST {revisions}
  body: {base: controllerrevision, set: {/metadata/name: N_1}}
- name: all wrong
  do: POST {revisions}
  body: {base: controllerrevision, set: {/metadata/name: N_1, /metadata/labels: {-a: b}, /revision: -1, /data: null}}
- name: a generated name
  do: POST {revisions}
  body: {base: controllerrevision, set: {/metadata/name: "", /metadata/generateName: ds-}}
- name: "{says}"
  for:
  - {says: no name, at: /metadata/name, value: ""}
  - {says: an unknown field, at: /frob, value: 1}
  - {says: a generation, at: /metadata/generation, value: 5}
  - {says: a resourceVersion, at: /metadata/resourceVersion, value: "5"}
  - {says: an owner, at: /metadata/ownerReferences, value: [{apiVersion: apps/v1, kind: DaemonSet, name: d, uid: u, controller: true, blockOwnerDeletion: true}]}
  - {says: an owner without uid, at: /metadata/ownerReferences, value: [{apiVersion: apps/v1, kind: DaemonSet, name: d}]}
  - {says: the annotation of a DaemonSet, at: /metadata/annotations, value: {deprecated.daemonset.template.generation: abc}}
  - {says: another namespace, at: /metadata/namespace, value: other}
  - {says: another kind, at: /kind, value: DaemonSet}
  - {says: an old version, at: /apiVersion, value: apps/v1beta1}
  do: POST {revisions}
  body: {base: controllerrevision, set: {/metadata/name: "g4-{case}", "{at}": "{value}"}}
- name: neither kind nor version
  do: POST {revisions}
  body: {base: controllerrevision, set: {/metadata/name: bare, /kind: "", /apiVersion: ""}}
- name: the same again
  do: POST {revisions}
  body: {base: controllerrevision, set: {/metadata/name: bare}}
- name: not really
  do: POST {revisions}?dryRun=All
  body: {base: controllerrevision, set: {/metadata/name: dry}}
- name: to all namespaces
  do: POST {all-revisions}
  body: {base: controllerrevision}
- name: five times
  do: POST {revisions}
  together: 5
  body: {base: controllerrevision, set: {/metadata/name: once}}
