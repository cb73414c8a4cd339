shows: status.certificate can be set only once, through /status
rows: [csr.status, csr.approval, csr.replace, csr.certificate]
report: 70
steps:
- name: create
  do: POST {csrs}
  body: {base: csr}
- name: put on {part}
  for: {part: ["", /approval, /status]}
  do: PUT {csrs}/{id}{part}
  body: {base: csr, set: {/metadata/labels/step: "{case}", /status/certificate: "{b64:robot.cert.pem}"}}
- name: once more, {says}
  for:
  - {says: other bytes, value: "{b64:chain.cert.pem}"}
  - {says: null, value: null}
  - {says: nothing, value: ""}
  - {says: no certificate at all, value: Cg==}
  - {says: the same, value: "{b64:robot.cert.pem}"}
  do: PATCH {csrs}/{id}/status
  type: merge
  body: {metadata: {labels: {step: "m{case}"}}, status: {certificate: "{value}"}}
- name: put a status without it
  do: PUT {csrs}/{id}/status
  body: {base: csr, set: {/metadata/labels/step: without}}
- name: put an approval without it
  do: PUT {csrs}/{id}/approval
  body: {base: csr, set: {/metadata/labels/step: without}}
- name: other bytes on the main resource
  do: PATCH {csrs}/{id}
  type: merge
  body: {metadata: {labels: {step: main}}, status: {certificate: "{b64:ca.cert.pem}"}}
- name: read
  do: GET {csrs}/{id}
