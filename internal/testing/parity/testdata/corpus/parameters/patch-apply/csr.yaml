shows: field ownership after applying to a CSR, its /status and its /approval
rows: [patch.apply, definition.fieldsv1]
report: 11
steps:
- name: create by apply
  do: PATCH {csrs}/{id}?fieldManager=a
  type: apply
  body: {base: csr, set: {/metadata/labels: {a: b}}}
- name: apply it again without the label
  do: PATCH {csrs}/{id}?fieldManager=a
  type: apply
  body: {base: csr}
- name: approval with Approved
  do: PATCH {csrs}/{id}/approval?fieldManager=appr
  type: apply
  body: {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: "{id}"}, status: {conditions: [{type: Approved, status: "True", reason: r}]}}
- name: status with Failed
  do: PATCH {csrs}/{id}/status?fieldManager=sgn
  type: apply
  body: {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: "{id}"}, status: {conditions: [{type: Failed, status: "True", reason: r}]}}
- name: "{at}, {says}"
  for:
  - {at: approval, says: another reason of another manager, manager: bppr, body: {status: {conditions: [{type: Approved, status: "True", reason: q}]}}}
  - {at: approval, says: another reason by force, manager: bppr&force=true, body: {status: {conditions: [{type: Approved, status: "True", reason: q}]}}}
  - {at: approval, says: Denied beside Approved, manager: cppr, body: {status: {conditions: [{type: Denied, status: "True", reason: q}]}}}
  - {at: approval, says: a condition without status, manager: cppr, body: {status: {conditions: [{type: Seen}]}}}
  - {at: approval, says: a condition twice, manager: cppr, body: {status: {conditions: [{type: Seen, status: "True"}, {type: Seen, status: "True"}]}}}
  - {at: approval, says: a spec and a certificate, manager: dppr, body: {spec: {signerName: other.io/x}, status: {certificate: eA==}}}
  - {at: approval, says: no condition of its own any more, manager: appr, body: {status: {}}}
  - {at: approval, says: no condition by the last owner, manager: bppr, body: {status: {}}}
  - {at: status, says: a certificate that is none, manager: sgn, body: {status: {certificate: eA==}}}
  - {at: status, says: a label, manager: sgn, body: {metadata: {labels: {s: t}}}}
  - {at: status, says: another spec, manager: sgn, body: {spec: {usages: [any], signerName: other.io/x}}}
  do: PATCH {csrs}/{id}/{at}?fieldManager={manager}
  type: apply
  body: {base: "{body}", set: {/apiVersion: certificates.k8s.io/v1, /kind: CertificateSigningRequest, /metadata/name: "{id}"}}
- name: the spec by another manager
  do: PATCH {csrs}/{id}?fieldManager=b
  type: apply
  body: {base: csr, set: {/spec/signerName: other.io/x, /spec/usages: [any]}}
- name: "{at} of one that isn't there"
  for: {at: [status, approval]}
  do: PATCH {csrs}/{id}-missing/{at}?fieldManager=b
  type: apply
  body: {base: csr, set: {/metadata/name: "{id}-missing"}}
- name: read
  do: GET {csrs}/{id}
