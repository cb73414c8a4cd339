shows: only one of two concurrent approvals succeeds
rows: [csr.approval, csr.conditions]
report: 89
steps:
- name: create
  do: POST {csrs}
  body: {base: csr}
  save: {version: /metadata/resourceVersion}
- name: "{type} with the version of the beginning"
  for: {type: [Denied, Approved]}
  do: PATCH {csrs}/{id}/approval
  type: merge
  body: {metadata: {resourceVersion: "{version}"}, status: {conditions: [{type: "{type}", status: "True"}]}}
- name: Approved without a version
  do: PATCH {csrs}/{id}/approval
  type: merge
  body: {status: {conditions: [{type: Approved, status: "True"}]}}
- name: create another
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}b"}}
  save: {second: /metadata/resourceVersion}
- name: four put an approval at once
  together: 4
  do: PUT {csrs}/{id}b/approval
  body: {base: csr, set: {/metadata/name: "{id}b", /metadata/resourceVersion: "{second}", /status/conditions: [{type: Approved, status: "True", reason: same}]}}
- name: four create at once
  together: 4
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}c"}}
- name: four delete at once
  together: 4
  do: DELETE {csrs}/{id}c
