shows: deletion marks a namespace as terminating until its finalizers are removed
rows: [namespace.delete, parameter.delete]
steps:
- for:
  - {says: nothing said, query: "", body: null}
  - {says: in the foreground, query: propagationPolicy=Foreground, body: null}
  - {says: in the background, query: propagationPolicy=Background, body: null}
  - {says: with orphans, query: propagationPolicy=Orphan, body: null}
  - {says: an unknown policy, query: propagationPolicy=Bogus, body: null}
  - {says: orphans the old way, query: orphanDependents=true, body: null}
  - {says: not really, query: dryRun=All, body: null}
  - {says: no time to wait, query: gracePeriodSeconds=0, body: null}
  - {says: another uid, query: "", body: {preconditions: {uid: nope}}}
  - {says: an old version, query: "", body: {preconditions: {resourceVersion: "1"}}}
  - {says: in the foreground by body, query: "", body: {apiVersion: v1, kind: DeleteOptions, propagationPolicy: Foreground}}
  steps:
  - name: "{says}: one to delete"
    do: POST {namespaces}
    save: {uid: /metadata/uid, rv: /metadata/resourceVersion}
    body: {base: namespace, set: {/metadata/name: "{id}-{case}"}}
  - name: "{says}: deletion"
    do: DELETE {namespaces}/{id}-{case}?{query}
    body: "{body}"
  - name: "{says}: what is there"
    do: GET {namespaces}/{id}-{case}
  - name: "{says}: deletion again"
    do: DELETE {namespaces}/{id}-{case}?{query}
  - name: "{says}: finalized"
    do: PUT {namespaces}/{id}-{case}/finalize
    body: {base: namespace, set: {/metadata/name: "{id}-{case}"}}
  - name: "{says}: what is left"
    do: GET {namespaces}/{id}-{case}
- name: one to delete with preconditions that hold
  do: POST {namespaces}
  save: {uid: /metadata/uid, rv: /metadata/resourceVersion}
  body: {base: namespace, set: {/metadata/finalizers: [example.com/a]}}
- name: deletion with preconditions that hold
  do: DELETE {namespaces}/{id}
  body: {preconditions: {uid: "{uid}", resourceVersion: "{rv}"}}
- name: while it goes, {says}
  for:
  - {says: a label, body: {metadata: {labels: {a: b}}}}
  - {says: a finalizer more, body: {metadata: {finalizers: [example.com/a, example.com/b]}}}
  - {says: no finalizer in metadata, body: {metadata: {finalizers: null}}}
  do: PATCH {namespaces}/{id}
  type: merge
  body: "{body}"
- name: the same name while it goes
  do: POST {namespaces}
  body: {base: namespace}
- name: finalized in the end
  do: PUT {namespaces}/{id}/finalize
  body: {base: namespace}
- name: it is gone
  do: GET {namespaces}/{id}
- name: the system namespace {name}
  for: {name: [default, kube-system, kube-public]}
  do: DELETE {namespaces}/{name}
- name: a system namespace, not really
  do: DELETE {namespaces}/default?dryRun=All
- name: one that isn't there
  do: DELETE {namespaces}/{id}-none
- name: all of them
  do: DELETE {namespaces}?labelSelector=id%3D{id}
- name: without rights
  do: DELETE {namespaces}/default
  as: bob
