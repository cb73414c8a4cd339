shows: delete and deletecollection through both groups
rows: [event.delete, event.deletecollection, event.groups, parameter.delete]
steps:
- for:
  - {at: "{events}", of: event, all: "{all-events}"}
  - {at: "{new-events}", of: new-event, all: "{all-new-events}"}
  steps:
  - name: "{of}: create {name}"
    for:
    - {name: a, finalizers: null}
    - {name: b, finalizers: [example.com/b]}
    - {name: c, finalizers: null}
    - {name: d, finalizers: null}
    - {name: e, finalizers: null}
    do: POST {at}
    body: {base: "{of}", set: {/metadata/name: "{name}", /metadata/labels: {name: "{name}"}, /metadata/finalizers: "{finalizers}"}}
  - name: "{of}: delete {says}"
    for:
    - {says: one, name: a, body: null}
    - {says: it again, name: a, body: null}
    - {says: one with a finalizer, name: b, body: null}
    - {says: by another uid, name: c, body: {preconditions: {uid: u}}}
    - {says: by an old version, name: c, body: {preconditions: {resourceVersion: "1"}}}
    - {says: not really, name: c, body: {dryRun: [All]}}
    - {says: in the foreground, name: c, body: {propagationPolicy: Foreground}}
    - {says: with a policy that is none, name: d, body: {propagationPolicy: Frob}}
    - {says: with orphans, name: d, body: {propagationPolicy: Orphan}}
    - {says: with a time, name: d, body: {gracePeriodSeconds: 30}}
    do: DELETE {at}/{name}
    body: "{body}"
  - name: "{of}: the finalizer goes"
    do: PATCH {events}/b
    type: merge
    body: {metadata: {finalizers: null}}
  - name: "{of}: two more, {name}"
    for: {name: [f, g]}
    do: POST {at}
    body: {base: "{of}", set: {/metadata/name: "{name}", /metadata/labels: {name: "{name}"}}}
  - name: "{of}: delete all that {says}"
    for:
    - {says: "have a label, not really", query: "labelSelector=name%3De&dryRun=All"}
    - {says: have a label, query: "labelSelector=name%3De"}
    - {says: have a field that is none, query: "fieldSelector=frob%3D1"}
    - {says: have another reason, query: "fieldSelector=reason%3Dother"}
    - {says: are the first, query: "limit=1"}
    - {says: are left, query: "fieldSelector=type%3DNormal"}
    do: DELETE {at}?{query}
  - name: "{of}: what is left"
    do: GET {at}
    accept: partial-list
- name: without rights, {at}
  for: {at: ["{events}", "{new-events}/x"]}
  do: DELETE {at}
  as: bob
