shows: applying to the main resource owns only metadata
rows: [csr.patch, patch.apply]
steps:
- name: apply {says}
  for:
  - {says: creates with labels, manager: m, force: false, labels: {a: "1", b: "1"}}
  - {says: another value by another manager, manager: n, force: false, labels: {a: "2"}}
  - {says: another value by force, manager: n, force: true, labels: {a: "2"}}
  - {says: one label less, manager: m, force: false, labels: {c: "1"}}
  - {says: no labels, manager: n, force: false, labels: {}}
  do: PATCH {csrs}/{id}?fieldManager={manager}&force={force}
  type: apply
  body: {base: csr, set: {/metadata/labels: "{labels}"}}
- name: apply without a manager
  do: PATCH {csrs}/{id}
  type: apply
  body: {base: csr}
- name: apply, {says}
  for:
  - {says: nothing of spec, at: /spec, value: null}
  - {says: usages twice, at: /spec/usages, value: [any, any]}
  - {says: an unknown field, at: /spec/frob, value: 1}
  - {says: a status, at: /status, value: {conditions: [{type: Approved, status: "True"}]}}
  - {says: managedFields, at: /metadata/managedFields, value: [{}]}
  - {says: the old version, at: /apiVersion, value: certificates.k8s.io/v1beta1}
  do: PATCH {csrs}/{id}?fieldManager=m
  type: apply
  body: {base: csr, set: {/metadata/labels/step: "{case}", "{at}": "{value}"}}
- name: apply creates without a usage
  do: PATCH {csrs}/{id}n?fieldManager=m
  type: apply
  body: {base: csr, set: {/metadata/name: "{id}n", /spec/usages: []}}
- name: apply creates {part} of none
  for: {part: [status, approval]}
  do: PATCH {csrs}/{id}n/{part}?fieldManager=m
  type: apply
  body: {base: csr, set: {/metadata/name: "{id}n"}}
