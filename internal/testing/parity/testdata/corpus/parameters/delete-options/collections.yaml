shows: deletecollection options in the query and the body
rows: [parameter.delete, definition.deleteoptions]
steps:
- for:
  - {says: Orphan, q: "", body: {propagationPolicy: Orphan}}
  - {says: Foreground, q: "", body: {propagationPolicy: Foreground}}
  - {says: Background, q: "", body: {propagationPolicy: Background}}
  - {says: orphans, q: "", body: {orphanDependents: true}}
  - {says: both ways, q: "", body: {orphanDependents: true, propagationPolicy: Orphan}}
  - {says: a grace period, q: "", body: {gracePeriodSeconds: 7}}
  - {says: a grace period below zero, q: "", body: {gracePeriodSeconds: -1}}
  - {says: a uid that is nobody's, q: "", body: {preconditions: {uid: nope}}}
  - {says: a version that is nobody's, q: "", body: {preconditions: {resourceVersion: "1"}}}
  - {says: a dry run, q: "", body: {dryRun: [All]}}
  - {says: a wrong dry run, q: "", body: {dryRun: [Frob]}}
  - {says: nothing, q: "", body: {}}
  - {says: "null", q: "", body: null}
  - {says: a list, q: "", body: []}
  - {says: a text, q: "", body: frob}
  - {says: an unknown field, q: "", body: {frob: 1}}
  - {says: kind and version, q: "", body: {kind: DeleteOptions, apiVersion: apps/v1}}
  - {says: the kind of the object, q: "", body: {kind: DaemonSet, apiVersion: apps/v1}}
  - {says: a body against the query, q: propagationPolicy=Orphan, body: {propagationPolicy: Background}}
  - {says: a dry run in the query and a body, q: dryRun=All, body: {}}
  steps:
  - name: a DaemonSet to delete, {says}
    do: POST {daemonsets}
    body: {base: daemonset, set: {/metadata/name: "d-{case}", /metadata/labels: {case: "{case}"}}}
  - name: delete a collection, {says}
    do: DELETE {daemonsets}?labelSelector=case%3D{case}&{q}
    body: "{body}"
- name: what is left
  do: GET {daemonsets}
- name: delete a collection with a body that isn't JSON
  do: DELETE {daemonsets}?labelSelector=none
  raw: "{"
- name: delete a collection with a body in {type}
  for: {type: [yaml, merge, text/plain]}
  do: DELETE {daemonsets}?labelSelector=none
  type: "{type}"
  body: {kind: DeleteOptions, apiVersion: v1, propagationPolicy: Orphan}
- name: delete a collection, answered as {as}
  for: {as: [table, partial-list, yaml, protobuf]}
  do: DELETE {daemonsets}?dryRun=All
  accept: "{as}"
- name: delete a collection of all namespaces
  do: DELETE {all-daemonsets}?labelSelector=none
