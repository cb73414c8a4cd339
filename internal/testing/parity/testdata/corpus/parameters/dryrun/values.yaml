shows: on every operation, dryRun=All writes nothing and any other value is rejected
rows: [parameter.dryrun]
steps:
- name: create a DaemonSet
  do: POST {daemonsets}
  body: {base: daemonset}
- name: create a CSR
  do: POST {csrs}
  body: {base: csr, set: {/metadata/labels: {id: "{id}"}}}
- for: &values
  - {says: All, dry: dryRun=All}
  - {says: all, dry: dryRun=all}
  - {says: nothing, dry: dryRun=}
  - {says: a word, dry: dryRun}
  - {says: "true", dry: dryRun=true}
  - {says: None, dry: dryRun=None}
  - {says: All twice, dry: dryRun=All&dryRun=All}
  - {says: All and another, dry: dryRun=All&dryRun=Frob}
  - {says: a list of them, dry: "dryRun=All,All"}
  steps:
  - name: create a DaemonSet, dryRun {says}
    do: POST {daemonsets}?{dry}
    body: {base: daemonset, set: {/metadata/name: "d-{case}"}}
  - name: create a CSR, dryRun {says}
    do: POST {csrs}?{dry}
    body: {base: csr, set: {/metadata/name: "{id}-{case}", /metadata/labels: {id: "{id}"}}}
- for: *values
  steps:
  - name: patch a DaemonSet, dryRun {says}
    do: PATCH {daemonsets}/x?{dry}
    type: merge
    body: {metadata: {labels: {case: "{case}"}}}
  - name: apply a DaemonSet, dryRun {says}
    do: PATCH {daemonsets}/x?fieldManager=me&{dry}
    type: apply
    body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x, annotations: {case: "{case}"}}}
- name: read it
  do: GET {daemonsets}/x
  save: {ds: ""}
- name: read the CSR
  do: GET {csrs}/{id}
  save: {csr: ""}
- name: "replace {path}, dryRun {says}"
  for:
    path: ["", /status]
    how: *values
  do: PUT {daemonsets}/x{path}?{dry}
  body: {base: "{ds}", set: {/spec/minReadySeconds: 7, /status/numberReady: 7}, remove: [/metadata/resourceVersion]}
- name: "approve, dryRun {says}"
  for: [{says: All, dry: dryRun=All}, {says: Frob, dry: dryRun=Frob}]
  do: PUT {csrs}/{id}/approval?{dry}
  body: {base: "{csr}", set: {/status/conditions: [{type: Approved, status: "True", reason: r}]}}
- name: "sign, dryRun {says}"
  for: [{says: All, dry: dryRun=All}, {says: Frob, dry: dryRun=Frob}]
  do: PUT {csrs}/{id}/status?{dry}
  body: {base: "{csr}", set: {/status/conditions: [{type: Failed, status: "True", reason: r}]}}
- name: "delete a {what}, dryRun {says}"
  for:
    what: [{what: DaemonSet, path: "{daemonsets}/x"}, {what: CSR, path: "{csrs}/{id}"}]
    how: [{says: Frob, dry: dryRun=Frob}, {says: All, dry: dryRun=All}]
  do: DELETE {path}?{dry}
- name: delete all, dryRun {says}
  for: [{says: Frob, dry: dryRun=Frob}, {says: All, dry: dryRun=All}]
  do: DELETE {daemonsets}?{dry}
- name: delete CSRs, dryRun {says}
  for: [{says: Frob, dry: dryRun=Frob}, {says: All, dry: dryRun=All}]
  do: DELETE {csrs}?{dry}&labelSelector=id%3D{id}
- name: delete with {says} in the body
  for:
  - {says: All, body: {dryRun: [All]}}
  - {says: Frob, body: {dryRun: [Frob]}}
  - {says: All as a text, body: {dryRun: All}}
  - {says: All twice, body: {dryRun: [All, All]}}
  do: DELETE {daemonsets}/x
  body: "{body}"
- name: what is there
  do: GET {daemonsets}
- name: which CSRs are there
  do: GET {csrs}?labelSelector=id%3D{id}
