shows: which ObjectMeta fields can be updated
rows: [definition.meta]
steps:
- name: create a {kind}
  for:
  - {kind: daemonset, to: "{daemonsets}"}
  - {kind: csr, to: "{csrs}"}
  do: POST {to}
  body: {base: "./{kind}"}
- name: "change of a {what}: {says}"
  for:
    of:
    - {what: DaemonSet, path: "{daemonsets}/x"}
    - {what: CSR, path: "{csrs}/{id}"}
    how:
    - {says: name, m: {name: other}}
    - {says: namespace, m: {namespace: other}}
    - {says: uid, m: {uid: nope}}
    - {says: no uid, m: {uid: null}}
    - {says: an old version, m: {resourceVersion: "1"}}
    - {says: version 0, m: {resourceVersion: "0"}}
    - {says: a version that is none, m: {resourceVersion: abc}}
    - {says: no version, m: {resourceVersion: null}}
    - {says: time of creation, m: {creationTimestamp: "2020-01-02T03:04:05Z"}}
    - {says: no time of creation, m: {creationTimestamp: null}}
    - {says: time of deletion, m: {deletionTimestamp: "2020-01-02T03:04:05Z"}}
    - {says: grace period, m: {deletionGracePeriodSeconds: 3}}
    - {says: generation, m: {generation: 9}}
    - {says: generateName, m: {generateName: a-}}
    - {says: managed fields away, m: {managedFields: []}}
    - {says: managed fields away by one that is empty, m: {managedFields: [{}]}}
    - {says: annotations, m: {annotations: {a: b}}}
    - {says: finalizers, m: {finalizers: [a.b/c]}}
    - {says: all null, m: {name: null, namespace: null, labels: null, annotations: null}}
  do: PATCH {path}?dryRun=All
  type: merge
  body: {metadata: "{m}"}
