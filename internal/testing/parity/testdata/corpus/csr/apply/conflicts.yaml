shows: two managers that apply the same CSR field get a conflict
rows: [patch.apply, csr.approval, csr.status, csr.conditions, csr.certificate]
steps:
- for:
  - {says: a label, n: a, at: "", first: {metadata: {labels: {a: "1"}}}, second: {metadata: {labels: {a: "2"}}}}
  - {says: the reason of an approval, n: b, at: /approval, first: {status: {conditions: [{type: Approved, status: "True", reason: x}]}}, second: {status: {conditions: [{type: Approved, status: "True", reason: y}]}}}
  - {says: the same approval, n: c, at: /approval, first: {status: {conditions: [{type: Approved, status: "True", reason: x}]}}, second: {status: {conditions: [{type: Approved, status: "True", reason: x}]}}}
  - {says: both verdicts, n: d, at: /approval, first: {status: {conditions: [{type: Approved, status: "True"}]}}, second: {status: {conditions: [{type: Denied, status: "True"}]}}}
  - {says: the certificate, n: e, at: /status, first: {status: {certificate: "{b64:robot.cert.pem}"}}, second: {status: {certificate: "{b64:authority.cert.pem}"}}}
  - {says: the status of one of its own, n: f, at: /approval, first: {status: {conditions: [{type: Weird, status: "True"}]}}, second: {status: {conditions: [{type: Weird, status: "False"}]}}}
  - {says: a label of status, n: g, at: /status, first: {metadata: {labels: {a: "1"}}}, second: {metadata: {labels: {a: "2"}}}}
  - {says: the signer of all things, n: h, at: "", first: {spec: {signerName: example.com/one}}, second: {spec: {signerName: example.com/two}}}
  steps:
  - name: "{says}: create"
    do: POST {csrs}?fieldManager=creator
    body: {base: csr, set: {/metadata/name: "{id}-{n}", /metadata/annotations: {note: text}}}
  - name: "{says}: the first"
    do: PATCH {csrs}/{id}-{n}{at}?fieldManager=one
    type: apply
    body: {base: "{first}", set: {/apiVersion: certificates.k8s.io/v1, /kind: CertificateSigningRequest, /metadata/name: "{id}-{n}"}}
  - name: "{says}: the second"
    do: PATCH {csrs}/{id}-{n}{at}?fieldManager=two
    type: apply
    body: {base: "{second}", set: {/apiVersion: certificates.k8s.io/v1, /kind: CertificateSigningRequest, /metadata/name: "{id}-{n}"}}
  - name: "{says}: the second by force"
    do: PATCH {csrs}/{id}-{n}{at}?fieldManager=two&force=true
    type: apply
    body: {base: "{second}", set: {/apiVersion: certificates.k8s.io/v1, /kind: CertificateSigningRequest, /metadata/name: "{id}-{n}"}}
  - name: "{says}: an update of the first, by another way"
    do: PATCH {csrs}/{id}-{n}{at}?fieldManager=three
    type: merge
    body: {base: "{first}", set: {/metadata/labels/written: "yes"}}
