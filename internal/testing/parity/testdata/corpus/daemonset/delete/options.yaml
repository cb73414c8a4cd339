shows: delete options in the query and the body are validated and applied
rows: [daemonset.delete, parameter.delete, definition.deleteoptions]
report: 76
steps:
- for:
  - {says: nothing said, query: ""}
  - {says: an unknown policy, query: propagationPolicy=Bogus}
  - {says: an empty policy, query: propagationPolicy=}
  - {says: both ways in the query, query: propagationPolicy=Orphan&orphanDependents=true}
  - {says: a negative grace period, query: gracePeriodSeconds=-1}
  - {says: a grace period that is no number, query: gracePeriodSeconds=abc}
  - {says: a grace period, query: gracePeriodSeconds=30}
  - {says: not really, query: dryRun=All}
  - {says: some dry run, query: dryRun=Some}
  - {says: orphans not really, query: orphanDependents=true&dryRun=All}
  - {says: in the background, query: propagationPolicy=Background}
  - {says: in the foreground, query: propagationPolicy=Foreground}
  - {says: orphans, query: propagationPolicy=Orphan}
  - {says: orphans in the old way, query: orphanDependents=true}
  - {says: no orphans in the old way, query: orphanDependents=false}
  - {says: parameters nobody knows, query: frob=1&fieldSelector=a%3Db}
  steps:
  - name: "{says}: one to delete"
    do: POST {daemonsets}
    body: {base: daemonset, set: {/metadata/name: "q-{case}"}}
  - name: "{says}: deletion"
    do: DELETE {daemonsets}/q-{case}?{query}
- for:
  - {says: both ways to orphan, body: {propagationPolicy: Orphan, orphanDependents: true}}
  - {says: an unknown policy in the body, body: {propagationPolicy: Bogus}}
  - {says: a grace period in the body, body: {gracePeriodSeconds: 0}}
  - {says: a grace period of a wrong type, body: {gracePeriodSeconds: "0"}}
  - {says: a uid that isn't its, body: {preconditions: {uid: nope}}}
  - {says: an old version, body: {preconditions: {resourceVersion: "1"}}}
  - {says: a uid and a version that aren't its, body: {preconditions: {uid: nope, resourceVersion: "1"}}}
  - {says: options of the group, body: {apiVersion: apps/v1, kind: DeleteOptions}}
  - {says: options of v1, body: {apiVersion: v1, kind: DeleteOptions}}
  - {says: options of meta, body: {apiVersion: meta.k8s.io/v1, kind: DeleteOptions}}
  - {says: options of an unknown group, body: {apiVersion: frob.io/v1, kind: DeleteOptions}}
  - {says: another kind, body: {apiVersion: v9, kind: Frob}}
  - {says: a DaemonSet, body: {apiVersion: apps/v1, kind: DaemonSet}}
  - {says: an unknown field, body: {frob: 1}}
  - {says: not really in the body, body: {dryRun: [All]}}
  - {says: some dry run in the body, body: {dryRun: [Some]}}
  - {says: in the foreground in the body, body: {propagationPolicy: Foreground}}
  steps:
  - name: "{says}: one to delete"
    do: POST {daemonsets}
    body: {base: daemonset, set: {/metadata/name: "b-{case}"}}
  - name: "{says}: deletion"
    do: DELETE {daemonsets}/b-{case}
    body: "{body}"
- for:
  - {says: the body before the query, query: propagationPolicy=Background, body: {propagationPolicy: Foreground}}
  - {says: a body of null before the query, query: propagationPolicy=Bogus, body: null}
  steps:
  - name: "{says}: one to delete"
    do: POST {daemonsets}
    body: {base: daemonset, set: {/metadata/name: "w-{case}"}}
  - name: "{says}: deletion"
    do: DELETE {daemonsets}/w-{case}?{query}
    body: "{body}"
- name: what is left
  do: GET {daemonsets}
  accept: partial-list
