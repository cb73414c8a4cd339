shows: the Condition column
rows: [csr.columns]
steps:
- steps:
  - name: create for {says}
    do: POST {csrs}
    body: {base: csr, set: {/metadata/name: "{id}{case}"}}
  - name: approval, {says}
    do: PUT {csrs}/{id}{case}/approval
    body: {base: csr, set: {/metadata/name: "{id}{case}", /status/conditions: "{conditions}"}}
  - name: certificate, {says}
    do: PATCH {csrs}/{id}{case}/status
    type: merge
    body: {metadata: {labels: {signed: "yes"}}, status: {certificate: "{certificate}"}}
  - name: table, {says}
    do: GET {csrs}/{id}{case}
    accept: table
  for:
  - {says: nothing, conditions: [], certificate: null}
  - {says: Approved, conditions: [{type: Approved, status: "True"}], certificate: null}
  - {says: "Approved, Issued", conditions: [{type: Approved, status: "True"}], certificate: "{b64:robot.cert.pem}"}
  - {says: Denied, conditions: [{type: Denied, status: "True"}], certificate: null}
  - {says: "Denied, Issued", conditions: [{type: Denied, status: "True"}], certificate: "{b64:robot.cert.pem}"}
  - {says: Failed, conditions: [{type: Failed, status: "True"}], certificate: null}
  - {says: "Approved, Failed", conditions: [{type: Approved, status: "True"}, {type: Failed, status: "True"}], certificate: null}
  - {says: "Failed, Approved", conditions: [{type: Failed, status: "True"}, {type: Approved, status: "True"}], certificate: null}
  - {says: "Denied, Failed, Issued", conditions: [{type: Denied, status: "True"}, {type: Failed, status: "True"}], certificate: "{b64:robot.cert.pem}"}
  - {says: "Approved, Failed, Issued", conditions: [{type: Approved, status: "True"}, {type: Failed, status: "True"}], certificate: "{b64:robot.cert.pem}"}
  - {says: Issued, conditions: [], certificate: "{b64:robot.cert.pem}"}
  - {says: one of its own, conditions: [{type: Weird, status: "False"}], certificate: null}
  - {says: one of its own and Approved, conditions: [{type: Weird, status: "False"}, {type: Approved, status: "True"}], certificate: null}
