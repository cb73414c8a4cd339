shows: deletecollection deletes all matching DaemonSets and returns them
rows: [daemonset.deletecollection, parameter.delete, parameter.selectors]
steps:
- name: none to delete
  do: DELETE {daemonsets}
- name: create {name}
  for:
  - {name: a, labels: {tier: front}, finalizers: null}
  - {name: b, labels: {tier: front}, finalizers: [example.com/b]}
  - {name: c, labels: {tier: back}, finalizers: null}
  - {name: d, labels: {tier: back}, finalizers: null}
  - {name: e, labels: null, finalizers: null}
  - {name: f, labels: null, finalizers: null}
  - {name: g, labels: {tier: last}, finalizers: null}
  - {name: h, labels: {tier: last}, finalizers: null}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{name}", /metadata/labels: "{labels}", /metadata/finalizers: "{finalizers}"}}
- name: deletion {says} is refused
  for:
  - {says: by an unknown field, query: fieldSelector=spec.x%3D1}
  - {says: by labels that can't be parsed, query: labelSelector=a+in+b}
  - {says: with an unknown policy, query: propagationPolicy=Bogus}
  - {says: with some dry run, query: dryRun=Some}
  - {says: with a grace period that is no number, query: gracePeriodSeconds=abc}
  - {says: with a limit that is no number, query: limit=abc}
  - {says: with a continuation that can't be read, query: continue=abc}
  - {says: with a match and no version, query: resourceVersionMatch=Exact}
  - {says: with a match nobody knows, query: resourceVersionMatch=Bogus&resourceVersion=1}
  - {says: of the unsafe kind, query: ignoreStoreReadErrorWithClusterBreakingPotential=true}
  do: DELETE {daemonsets}?{query}
- name: deletion {says} is refused
  for:
  - {says: with both ways to orphan, body: {propagationPolicy: Orphan, orphanDependents: true}}
  - {says: with another kind of body, body: {apiVersion: v9, kind: Frob}}
  - {says: with a list for a body, body: []}
  do: DELETE {daemonsets}
  body: "{body}"
- name: deletion with a uid that isn't theirs is refused
  do: DELETE {daemonsets}?labelSelector=tier%3Dback
  body: {preconditions: {uid: nope}}
- name: by labels, not really
  do: DELETE {daemonsets}?labelSelector=tier%3Dfront&dryRun=All
- name: by labels, where one has a finalizer
  do: DELETE {daemonsets}?labelSelector=tier%3Dfront
- name: the same again
  do: DELETE {daemonsets}?labelSelector=tier%3Dfront
- name: by name
  do: DELETE {daemonsets}?fieldSelector=metadata.name%3Dc
- name: one at a time
  do: DELETE {daemonsets}?labelSelector=!tier&limit=1
- name: in the foreground
  do: DELETE {daemonsets}?labelSelector=tier%3Dback
  body: {propagationPolicy: Foreground}
- name: with orphans, answered in YAML
  do: DELETE {daemonsets}?labelSelector=tier%3Dlast&propagationPolicy=Orphan
  accept: yaml
- name: answered as {accept}
  for: {accept: [table, partial-list, protobuf, application/xml]}
  do: DELETE {daemonsets}?labelSelector=tier%3Dlast
  accept: "{accept}"
- name: what is left
  do: GET {daemonsets}
  accept: partial-list
- name: all
  do: DELETE {daemonsets}
  type: yaml
  body: {gracePeriodSeconds: 0}
- name: what still is left
  do: GET {daemonsets}
  accept: partial-list
