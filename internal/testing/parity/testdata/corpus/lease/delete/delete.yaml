shows: delete and deletecollection
rows: [lease.delete, lease.deletecollection, parameter.delete]
steps:
- name: create {name}
  for:
  - {name: a, finalizers: null}
  - {name: b, finalizers: [example.com/b]}
  - {name: c, finalizers: null}
  - {name: d, finalizers: null}
  - {name: e, finalizers: null}
  do: POST {leases}
  body: {base: lease, set: {/metadata/name: "{name}", /metadata/labels: {name: "{name}"}, /metadata/finalizers: "{finalizers}"}}
- name: delete {says}
  for:
  - {says: one, name: a, body: null}
  - {says: it again, name: a, body: null}
  - {says: one with a finalizer, name: b, body: null}
  - {says: by another uid, name: c, body: {preconditions: {uid: u}}}
  - {says: not really, name: c, body: {dryRun: [All]}}
  - {says: in the foreground, name: c, body: {propagationPolicy: Foreground}}
  - {says: with orphans, name: d, body: {propagationPolicy: Orphan}}
  do: DELETE {leases}/{name}
  body: "{body}"
- name: the finalizer goes
  do: PATCH {leases}/b
  type: merge
  body: {metadata: {finalizers: null}}
- name: delete all that {says}
  for:
  - {says: have a field that is none, query: "fieldSelector=frob%3D1"}
  - {says: "have a label, not really", query: "labelSelector=name%3De&dryRun=All"}
  - {says: are left, query: ""}
  do: DELETE {leases}?{query}
- name: what is left
  do: GET {leases}
  accept: partial-list
- name: without rights
  do: DELETE {leases}/x
  as: bob
