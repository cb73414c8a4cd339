shows: a JSON Patch of a subresource changes only that subresource's fields, and fails in the same cases
rows: [patch.json]
steps:
- name: create a DaemonSet
  do: POST {daemonsets}
  body: {base: daemonset}
- name: create a CSR
  do: POST {csrs}
  body: {base: csr}
- name: "{at}, {says}"
  for:
    at: ["{daemonsets}/x/status", "{csrs}/{id}", "{csrs}/{id}/approval", "{csrs}/{id}/status"]
    patch:
    - {says: a label, patch: [{op: add, path: /metadata/labels, value: {a: b}}]}
    - {says: another name, patch: [{op: replace, path: /metadata/name, value: zz}]}
    - {says: another uid, patch: [{op: replace, path: /metadata/uid, value: zz}]}
    - {says: the spec gone, patch: [{op: remove, path: /spec}]}
    - {says: an unknown field, patch: [{op: add, path: /status/frob, value: 1}]}
    - {says: conditions, patch: [{op: add, path: /status/conditions, value: [{type: Approved, status: "True", reason: r}]}]}
    - {says: a failing test, patch: [{op: test, path: /status/conditions/7, value: 1}]}
  do: PATCH {at}
  type: json-patch
  body: "{patch}"
- name: a read-only member of the status
  do: PATCH {daemonsets}/x/status
  type: json-patch
  body: [{op: replace, path: /status/numberReady, value: 3}, {op: replace, path: /spec/minReadySeconds, value: 9}]
- name: no subresource of that name
  do: PATCH {daemonsets}/x/approval
  type: json-patch
  body: []
