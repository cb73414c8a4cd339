shows: reasons, details and codes in Status responses
rows: [definition.meta]
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: read {says}
  for:
  - {says: what isn't there, path: "{daemonsets}/none"}
  - {says: a status that isn't there, path: "{daemonsets}/none/status"}
  - {says: a CSR that isn't there, path: "{csrs}/none"}
  - {says: an approval that isn't there, path: "{csrs}/none/approval"}
  - {says: a subresource that isn't there, path: "{daemonsets}/x/scale"}
  - {says: a subresource of a CSR that isn't there, path: "{csrs}/x/frob"}
  - {says: in a namespace that isn't there, path: "/apis/apps/v1/namespaces/none/daemonsets/x"}
  - {says: a list in a namespace that isn't there, path: "/apis/apps/v1/namespaces/none/daemonsets"}
  - {says: a name that can't be, path: "{daemonsets}/A_B"}
  - {says: a name with a percent sign, path: "{daemonsets}/a%25b"}
  - {says: a name with an encoded slash, path: "{daemonsets}/a%2Fb"}
  - {says: a name of dots, path: "{daemonsets}/.."}
  - {says: a name with an encoded NUL, path: "{daemonsets}/a%00b"}
  - {says: a query that can't be read, path: "{daemonsets}?limit=%zz"}
  - {says: a query with a semicolon, path: "{daemonsets}?limit=1;pretty=1"}
  do: GET {path}
- name: what isn't there, as {as}
  for:
    as: [yaml, protobuf, table, partial, text/plain, application/json;as=Frob;v=v1;g=meta.k8s.io]
  do: GET {daemonsets}/none
  accept: "{as}"
- name: as {who}, {says}
  for:
    who: [bob, anonymous]
    how:
    - {says: a read, path: "{daemonsets}/x"}
    - {says: a status, path: "{daemonsets}/x/status"}
    - {says: a list, path: "{daemonsets}"}
    - {says: a list of all, path: "{all-daemonsets}"}
    - {says: a CSR, path: "{csrs}/x"}
    - {says: an approval, path: "{csrs}/x/approval"}
    - {says: a watch, path: "{csrs}?watch=1"}
    - {says: a path of none, path: /frob}
  as: "{who}"
  do: GET {path}
- name: create again
  do: POST {daemonsets}
  body: {base: daemonset}
- name: several mistakes
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: A_B, /metadata/labels: {"-": "-"}, /spec/selector: null, /spec/minReadySeconds: -1, /spec/revisionHistoryLimit: -1, /spec/template/spec/containers: []}}
- name: an old version
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/resourceVersion: "1"}}
- name: another uid
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/uid: nope}}
- name: another name
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/name: "y"}}
- name: another namespace
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/namespace: other}}
- name: a type that is none
  do: POST {daemonsets}
  type: application/frob
  body: {base: daemonset}
- name: a patch of no type
  do: PATCH {daemonsets}/x
  type: json
  body: {}
- name: a form that there isn't
  do: GET {daemonsets}/x
  accept: application/frob
- name: deleted
  do: DELETE {daemonsets}/x
- name: deleted with a finalizer
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/finalizers: [a.b/c]}}
- name: deletion that waits
  do: DELETE {daemonsets}/x?gracePeriodSeconds=5
- name: deletion that waits, again
  do: DELETE {daemonsets}/x
- name: a finalizer more
  do: PATCH {daemonsets}/x
  type: merge
  body: {metadata: {finalizers: [a.b/c, a.b/d]}}
- name: the last finalizer goes
  do: PATCH {daemonsets}/x
  type: merge
  body: {metadata: {finalizers: []}}
