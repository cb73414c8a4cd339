shows: conditions of a CSR have no merge key, so a strategic merge patch replaces them, while those of a DaemonSet are merged
rows: [patch.strategic]
steps:
- name: create a CSR
  do: POST {csrs}
  body: {base: csr}
- name: create a DaemonSet
  do: POST {daemonsets}
  body: {base: daemonset}
- name: approve
  do: PATCH {csrs}/{id}/approval
  type: strategic
  body: {status: {conditions: [{type: Approved, status: "True", reason: r}]}}
- name: "{says}"
  for:
  - {says: another condition, at: approval, patch: {status: {conditions: [{type: Failed, status: "True", reason: r}]}}}
  - {says: another condition in status, at: status, patch: {status: {conditions: [{type: Failed, status: "True", reason: r}]}}}
  - {says: a condition deleted by type, at: status, patch: {status: {conditions: [{type: Approved, $patch: delete}]}}}
  - {says: conditions of null, at: approval, patch: {status: {conditions: null}}}
  - {says: usages, at: status, patch: {spec: {usages: [any]}}}
  - {says: a certificate that is no base64, at: status, patch: {status: {certificate: "%%"}}}
  - {says: a condition without type, at: status, patch: {status: {conditions: [{status: "True"}]}}}
  do: PATCH {csrs}/{id}/{at}
  type: strategic
  body: "{patch}"
- name: of a DaemonSet, {says}
  for:
  - {says: a condition, patch: {status: {conditions: [{type: A, status: "True"}]}}}
  - {says: another beside it, patch: {status: {conditions: [{type: B, status: "False"}]}}}
  - {says: the first again, patch: {status: {conditions: [{type: A, status: Unknown, reason: r}]}}}
  - {says: one deleted, patch: {status: {conditions: [{type: B, $patch: delete}]}}}
  - {says: one without type, patch: {status: {conditions: [{status: "True"}]}}}
  do: PATCH {daemonsets}/x/status
  type: strategic
  body: "{patch}"
