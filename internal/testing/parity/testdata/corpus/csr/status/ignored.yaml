shows: /status and /approval ignore spec and each other's fields
rows: [csr.status, csr.approval, csr.spec]
steps:
- name: create
  do: POST {csrs}
  body: {base: csr}
- name: put {part}, {at}
  for:
    part: [status, approval]
    at: [/spec/signerName, /spec/usages, /spec/request, /spec/username, /metadata/annotations, /spec/expirationSeconds]
  do: PUT {csrs}/{id}/{part}
  body: {base: csr, set: {/metadata/labels/step: "{part}{case}", "{at}": null}}
- name: patch {part} of metadata
  for: {part: [status, approval]}
  do: PATCH {csrs}/{id}/{part}
  type: merge
  body: {metadata: {labels: {step: "m{part}"}, annotations: {by: "{part}"}, ownerReferences: [{apiVersion: v1, kind: Node, name: "{part}", uid: u}]}, spec: {signerName: x, usages: null}}
- name: put {part} with an old version
  for: {part: [status, approval]}
  do: PUT {csrs}/{id}/{part}
  body: {base: csr, set: {/metadata/resourceVersion: "1"}}
- name: put {part} with another name
  for: {part: [status, approval]}
  do: PUT {csrs}/{id}/{part}
  body: {base: csr, set: {/metadata/name: other}}
- name: JSON patch on {part}
  for: {part: [status, approval]}
  do: PATCH {csrs}/{id}/{part}
  type: json-patch
  body: [{op: add, path: /status/conditions, value: [{type: Extra, status: "True"}]}, {op: add, path: /metadata/labels/j, value: "{part}"}]
- name: put approval
  do: PUT {csrs}/{id}/approval
  body: {base: csr, set: {/metadata/labels/step: approve, /status: {certificate: "{b64:robot.cert.pem}", conditions: [{type: Extra, status: "True"}, {type: Approved, status: "True"}]}}}
