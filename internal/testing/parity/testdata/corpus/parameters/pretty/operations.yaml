shows: pretty applies to every operation and to errors
rows: [parameter.pretty]
steps:
- name: create
  do: POST {daemonsets}?pretty=true
  body: {base: daemonset}
- name: create a CSR
  do: POST {csrs}?pretty=true
  body: {base: csr, set: {/metadata/labels: {id: "{id}"}}}
- name: "{says}"
  for:
  - {says: list, do: "{daemonsets}?pretty=true"}
  - {says: list of CSRs, do: "{csrs}?pretty=true&labelSelector=id%3D{id}"}
  - {says: an empty list, do: "{daemonsets}?pretty=true&labelSelector=none"}
  - {says: one that isn't there, do: "{daemonsets}/none?pretty=true"}
  - {says: a resource that isn't there, do: "/apis/apps/v1/namespaces/{ns}/frobs?pretty=true"}
  - {says: a group that isn't there, do: "/apis/frob.io/v1?pretty=true"}
  - {says: status, do: "{daemonsets}/x/status?pretty=true"}
  - {says: approval, do: "{csrs}/{id}/approval?pretty=true"}
  - {says: a group, do: "/apis/certificates.k8s.io?pretty=true"}
  - {says: a watch, do: "{daemonsets}?pretty=true&watch=true&resourceVersion=0&timeoutSeconds=1"}
  - {says: options that are wrong, do: "{daemonsets}?pretty=true&resourceVersionMatch=Frob"}
  do: GET {do}
- name: not allowed
  do: GET {daemonsets}/x?pretty=true
  as: bob
- name: not known
  do: GET {daemonsets}/x?pretty=true
  as: anonymous
- name: patch
  do: PATCH {daemonsets}/x?pretty=true
  type: merge
  body: {spec: {minReadySeconds: 1}}
- name: patch that is none
  do: PATCH {daemonsets}/x?pretty=true
  type: merge
  raw: frob
- name: apply
  do: PATCH {daemonsets}/x?pretty=true&fieldManager=me&force=true
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {minReadySeconds: 2}}
- name: replace with nothing
  do: PUT {daemonsets}/x?pretty=true
  body: {}
- name: delete not really
  do: DELETE {daemonsets}/x?pretty=true&dryRun=All
- name: delete a collection
  do: DELETE {daemonsets}?pretty=true
- name: delete a CSR
  do: DELETE {csrs}/{id}?pretty=true
