shows: finalizers delay deletion, and cannot be added once it has started
rows: [daemonset.delete, daemonset.patch, daemonset.generation]
report: 77
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: a finalizer without a domain, on one that lives
  do: PATCH {daemonsets}/x
  type: merge
  body: {metadata: {finalizers: [nodomain]}}
- name: delete in the foreground
  do: DELETE {daemonsets}/x?propagationPolicy=Foreground
- name: read
  do: GET {daemonsets}/x
- name: delete in the foreground again
  do: DELETE {daemonsets}/x?propagationPolicy=Foreground
- name: delete with orphans
  do: DELETE {daemonsets}/x?propagationPolicy=Orphan
- name: "{says} while it goes"
  for:
  - {says: a finalizer more, body: {metadata: {finalizers: [foregroundDeletion, example.com/new]}}}
  - {says: the other standard one, body: {metadata: {finalizers: [orphan, foregroundDeletion]}}}
  - {says: no deletionTimestamp, body: {metadata: {deletionTimestamp: null, labels: {"n": none}}}}
  - {says: another deletionTimestamp, body: {metadata: {deletionTimestamp: "2001-02-03T04:05:06Z", labels: {"n": other}}}}
  - {says: another grace period, body: {metadata: {deletionGracePeriodSeconds: 99}}}
  - {says: a label, body: {metadata: {labels: {a: b}}}}
  - {says: another image, body: {spec: {template: {spec: {containers: [{name: c, image: "img:2"}]}}}}}
  - {says: a wrong finalizer, body: {metadata: {finalizers: [orphan, nodomain]}}}
  do: PATCH {daemonsets}/x
  type: merge
  body: "{body}"
- name: status while it goes
  do: PATCH {daemonsets}/x/status
  type: merge
  body: {status: {numberReady: 1}}
- name: created again while it goes
  do: POST {daemonsets}
  body: {base: daemonset}
- pause: 1100ms
- name: no finalizers, not really
  do: PATCH {daemonsets}/x?dryRun=All
  type: merge
  body: {metadata: {finalizers: []}}
- name: no finalizers
  do: PATCH {daemonsets}/x
  type: merge
  body: {metadata: {finalizers: []}}
- name: it is gone
  do: GET {daemonsets}/x
- name: one with a finalizer of its own
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: y, /metadata/finalizers: [example.com/b]}}
- name: delete at once
  do: DELETE {daemonsets}/y?gracePeriodSeconds=0
- name: delete at once again
  do: DELETE {daemonsets}/y?gracePeriodSeconds=0
- name: delete it with a version of old
  do: DELETE {daemonsets}/y
  body: {preconditions: {resourceVersion: "1"}}
- name: replaced without its finalizer
  do: PUT {daemonsets}/y
  body: {base: daemonset, set: {/metadata/name: y}}
- name: the other is gone, too
  do: GET {daemonsets}/y
- name: created with both standard finalizers
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: z, /metadata/finalizers: [example.com/b, foregroundDeletion, orphan]}}
- name: created with one standard finalizer
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: z, /metadata/finalizers: [example.com/b, foregroundDeletion]}}
- name: deleted with orphans, the other standard finalizer goes
  do: DELETE {daemonsets}/z?propagationPolicy=Orphan
- name: strategic patch takes a finalizer out
  do: PATCH {daemonsets}/z
  type: strategic
  body: {metadata: {$deleteFromPrimitiveList/finalizers: [example.com/b]}}
- name: deleted in the background, the standard one goes
  do: DELETE {daemonsets}/z?propagationPolicy=Background
- name: nothing is left
  do: GET {daemonsets}
