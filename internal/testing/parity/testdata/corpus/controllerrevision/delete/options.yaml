shows: delete options, finalizers and preconditions
rows: [controllerrevision, parameter.delete]
steps:
- for:
  - {says: nothing said, query: "", finalizers: null}
  - {says: an unknown policy, query: propagationPolicy=Bogus, finalizers: null}
  - {says: in the background, query: propagationPolicy=Background, finalizers: null}
  - {says: in the foreground, query: propagationPolicy=Foreground, finalizers: null}
  - {says: with orphans, query: orphanDependents=true, finalizers: null}
  - {says: a finalizer of its own, query: gracePeriodSeconds=0, finalizers: [example.com/a]}
  - {says: not really, query: dryRun=All, finalizers: null}
  steps:
  - name: "{says}: one to delete"
    do: POST {revisions}
    body: {base: controllerrevision, set: {/metadata/name: "q-{case}", /metadata/finalizers: "{finalizers}"}}
  - name: "{says}: deletion"
    do: DELETE {revisions}/q-{case}?{query}
- for:
  - {says: both ways to orphan, body: {propagationPolicy: Orphan, orphanDependents: true}, finalizers: null}
  - {says: another uid, body: {preconditions: {uid: nope}}, finalizers: null}
  - {says: an old version, body: {preconditions: {resourceVersion: "1"}}, finalizers: null}
  steps:
  - name: "{says}: one to delete"
    do: POST {revisions}
    body: {base: controllerrevision, set: {/metadata/name: "b-{case}", /metadata/finalizers: "{finalizers}"}}
  - name: "{says}: deletion"
    do: DELETE {revisions}/b-{case}
    body: "{body}"
- name: a finalizer more while it goes
  do: PATCH {revisions}/q-c6
  type: merge
  body: {metadata: {finalizers: [example.com/a, example.com/b]}}
- name: data while it goes
  do: PATCH {revisions}/q-c6
  type: merge
  body: {data: {z: 1}}
- name: the finalizer goes
  do: PATCH {revisions}/q-c6
  type: merge
  body: {metadata: {finalizers: null}}
- name: it is gone
  do: GET {revisions}/q-c6
- name: one that isn't there
  do: DELETE {revisions}/nope
- name: what is left
  do: GET {revisions}
  accept: partial-list
