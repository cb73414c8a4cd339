shows: delete and deletecollection
rows: [rbac.delete, rbac.deletecollection, parameter.delete]
steps:
- for:
  - {at: "{roles}", of: role, part: rules, value: [{verbs: [watch], apiGroups: [apps], resources: [daemonsets]}]}
  - {at: "{clusterroles}", of: clusterrole, part: rules, value: [{verbs: [watch], nonResourceURLs: [/healthz]}]}
  - {at: "{rolebindings}", of: rolebinding, part: subjects, value: [{kind: Group, name: devs}]}
  - {at: "{clusterrolebindings}", of: clusterrolebinding, part: subjects, value: [{kind: ServiceAccount, name: robot, namespace: t}]}
  steps:
  - name: "{of}: create {name}"
    for:
    - {name: a, finalizers: null}
    - {name: b, finalizers: [example.com/b]}
    - {name: c, finalizers: null}
    - {name: d, finalizers: null}
    - {name: e, finalizers: null}
    do: POST {at}
    body: {base: "{of}", set: {/metadata/name: "{id}-{name}", /metadata/labels/name: "{name}", /metadata/finalizers: "{finalizers}"}}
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
    do: DELETE {at}/{id}-{name}
    body: "{body}"
  - name: "{of}: the finalizer goes"
    do: PATCH {at}/{id}-b
    type: merge
    body: {metadata: {finalizers: null}}
  - name: "{of}: delete all that {says}"
    for:
    - {says: "have a label, not really", query: "labelSelector=id%3D{id},name%3De&dryRun=All"}
    - {says: have a label, query: "labelSelector=id%3D{id},name%3De"}
    - {says: have a field that is none, query: "labelSelector=id%3D{id}&fieldSelector=frob%3D1"}
    - {says: are left, query: "labelSelector=id%3D{id}"}
    do: DELETE {at}?{query}
  - name: "{of}: what is left"
    do: GET {at}?labelSelector=id%3D{id}
    accept: partial-list
- name: without rights, {at}
  for: {at: ["{roles}", "{clusterroles}/x", "{rolebindings}", "{clusterrolebindings}/x"]}
  do: DELETE {at}
  as: bob
