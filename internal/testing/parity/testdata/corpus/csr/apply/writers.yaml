shows: field ownership after each kind of write to each endpoint
rows: [csr.patch, csr.replace, csr.approval, csr.status, definition.fieldsv1]
report: 11
steps:
- for:
  - {at: the object, n: main, path: "", type: Approved}
  - {at: approval, n: approval, path: /approval, type: Approved}
  - {at: status, n: status, path: /status, type: Failed}
  steps:
  - name: "{at}: create for {how}"
    for: {how: [put, merge, strategic, json, apply]}
    do: POST {csrs}?fieldManager=creator
    body: {base: csr, set: {/metadata/name: "{id}-{n}-{how}", /metadata/annotations: {note: text}}}
  - name: "{at}: replace"
    do: PUT {csrs}/{id}-{n}-put{path}?fieldManager=writer
    body: {base: csr, set: {/metadata/name: "{id}-{n}-put", /metadata/annotations: {note: text}, /metadata/labels: {a: b}, /spec/signerName: example.com/other, /status: {certificate: "{b64:robot.cert.pem}", conditions: [{type: "{type}", status: "True", reason: r}]}}}
  - name: "{at}: {how}"
    for: {how: [merge, strategic]}
    do: PATCH {csrs}/{id}-{n}-{how}{path}?fieldManager=writer
    type: "{how}"
    body: {metadata: {labels: {a: b}}, spec: {signerName: example.com/other}, status: {certificate: "{b64:robot.cert.pem}", conditions: [{type: "{type}", status: "True", reason: r}]}}
  - name: "{at}: JSON patch"
    do: PATCH {csrs}/{id}-{n}-json{path}?fieldManager=writer
    type: json-patch
    body: [{op: add, path: /metadata/labels, value: {a: b}}, {op: replace, path: /spec/signerName, value: example.com/other}, {op: add, path: /status/certificate, value: "{b64:robot.cert.pem}"}, {op: add, path: /status/conditions, value: [{type: "{type}", status: "True", reason: r}]}]
  - name: "{at}: apply"
    do: PATCH {csrs}/{id}-{n}-apply{path}?fieldManager=writer
    type: apply
    body: {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {labels: {a: b}}, spec: {signerName: example.com/other}, status: {certificate: "{b64:robot.cert.pem}", conditions: [{type: "{type}", status: "True", reason: r}]}}
