shows: force is allowed only for apply
rows: [parameter.force]
steps:
- name: create
  do: POST {daemonsets}?fieldManager=first
  body: {base: daemonset, set: {/spec/minReadySeconds: 1}}
- name: create a CSR
  do: POST {csrs}?fieldManager=first
  body: {base: csr, set: {/metadata/labels: {a: b}}}
- name: apply to a {what}, force {says}
  for:
    of:
    - {what: DaemonSet, path: "{daemonsets}/x", body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {minReadySeconds: 2}}}
    - {what: CSR, path: "{csrs}/{id}", body: {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: "{id}", labels: {a: c}}}}
    how: &how
    - {says: not said, query: ""}
    - {says: "false", query: force=false}
    - {says: "0", query: force=0}
    - {says: "True", query: force=True}
    - {says: empty, query: force=}
    - {says: a bare word, query: force}
    - {says: a word, query: force=maybe}
    - {says: "true", query: force=true}
    - {says: "1", query: force=1}
    - {says: false and true, query: force=false&force=true}
  do: PATCH {path}?dryRun=All&fieldManager=second&{query}
  type: apply
  body: "{body}"
- name: "{kind}, force {says}"
  for:
    kind: [merge, strategic]
    how: *how
  do: PATCH {daemonsets}/x?dryRun=All&{query}
  type: "{kind}"
  body: {spec: {minReadySeconds: 2}}
- name: JSON Patch, force {says}
  for: *how
  do: PATCH {daemonsets}/x?dryRun=All&{query}
  type: json-patch
  body: [{op: replace, path: /spec/minReadySeconds, value: 2}]
- name: apply without a manager, forced
  do: PATCH {daemonsets}/x?force=true
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}}
- name: apply for good, forced
  do: PATCH {daemonsets}/x?force=true&fieldManager=second
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {minReadySeconds: 2}}
- name: create, forced
  do: POST {daemonsets}?force=true
  body: {base: daemonset, set: {/metadata/name: y}}
- name: delete, forced
  do: DELETE {daemonsets}/y?force=true
