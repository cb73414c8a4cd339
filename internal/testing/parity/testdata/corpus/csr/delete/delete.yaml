shows: a CSR is deleted immediately, or once its finalizers are removed
rows: [csr.delete]
steps:
- steps:
  - name: create for {says}
    do: POST {csrs}
    body: {base: csr, set: {/metadata/name: "{id}{case}"}}
  - name: delete, {says}
    do: DELETE {csrs}/{id}{case}
    body: "{body}"
  - name: read after {says}
    do: GET {csrs}/{id}{case}
  for:
  - {says: foreground, body: {propagationPolicy: Foreground}}
  - {says: orphan, body: {propagationPolicy: Orphan}}
  - {says: background, body: {propagationPolicy: Background}}
  - {says: another uid, body: {preconditions: {uid: x}}}
  - {says: an old version, body: {preconditions: {resourceVersion: "1"}}}
  - {says: a dry run, body: {dryRun: [All]}}
  - {says: a grace period, body: {gracePeriodSeconds: 30}}
  - {says: another policy, body: {propagationPolicy: Frob}}
- name: create with a finalizer
  do: POST {csrs}
  body: {base: csr, set: {/metadata/finalizers: [example.com/wait]}}
- name: delete
  do: DELETE {csrs}/{id}
- name: approve while it is being deleted
  do: PATCH {csrs}/{id}/approval
  type: merge
  body: {status: {conditions: [{type: Approved, status: "True"}]}}
- name: another finalizer while it is being deleted
  do: PATCH {csrs}/{id}
  type: merge
  body: {metadata: {finalizers: [example.com/wait, example.com/more]}}
- name: the last finalizer goes, by {part}
  for: {part: [/status]}
  do: PATCH {csrs}/{id}{part}
  type: merge
  body: {metadata: {finalizers: null}}
- name: read
  do: GET {csrs}/{id}
- name: the finalizer goes
  do: PATCH {csrs}/{id}
  type: merge
  body: {metadata: {finalizers: null}}
- name: delete one that isn't there
  do: DELETE {csrs}/{id}
