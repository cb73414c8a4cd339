shows: a watch continues with live events after its initial events
rows: [parameter.watch, definition.meta]
steps:
- name: create a CSR
  do: POST {csrs}
  body: {base: csr, set: {/metadata/labels: {id: "{id}"}}}
- watch: all
  name: CSRs from the beginning
  do: GET {csrs}?watch=true&labelSelector=id%3D{id}&sendInitialEvents=true&resourceVersionMatch=NotOlderThan
- watch: signer
  name: CSRs of a signer
  do: GET {csrs}?watch=true&labelSelector=id%3D{id}&resourceVersion=0&fieldSelector=spec.signerName%3Dexample.com/robot
- watch: other
  name: CSRs of another signer
  do: GET {csrs}?watch=true&labelSelector=id%3D{id}&resourceVersion=0&fieldSelector=spec.signerName!%3Dexample.com/robot
- {name: what was there, events: all, count: 1}
- {name: what was there of the signer, events: signer, count: 1}
- name: approve
  do: PATCH {csrs}/{id}/approval
  type: merge
  body: {status: {conditions: [{type: Approved, status: "True", reason: r}]}}
- name: another CSR
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}-b", /metadata/labels: {id: "{id}"}, /spec/signerName: example.com/other}}
- name: it leaves the selector
  do: PATCH {csrs}/{id}
  type: merge
  body: {metadata: {labels: {id: gone}}}
- name: it comes back
  do: PATCH {csrs}/{id}
  type: merge
  body: {metadata: {labels: {id: "{id}"}}}
- name: all go
  do: DELETE {csrs}?labelSelector=id%3D{id}
- {name: what happened, events: all, count: 6}
- {name: what happened to the signer, events: signer, count: 4}
- {name: what happened to the other, events: other, count: 2}
