shows: fields that an endpoint drops are not owned by any manager
rows: [definition.fieldsv1]
report: 11
steps:
- name: create a DaemonSet
  do: POST {daemonsets}?fieldManager=a
  body: {base: daemonset, set: {/status: {numberReady: 4}}}
- name: create a CSR
  do: POST {csrs}?fieldManager=a
  body: {base: csr, set: {/metadata/annotations: {a: b}, /status: {conditions: [{type: Approved, status: "True"}]}}}
- name: everything of a DaemonSet to "{at}" by {type}
  for:
    at: ["", /status]
    type: [merge, strategic]
  do: PATCH {daemonsets}/x{at}?fieldManager=b-{case}
  type: "{type}"
  body: {metadata: {labels: {by: "{case}"}}, spec: {minReadySeconds: 3}, status: {numberReady: 2, conditions: [{type: "{case}", status: "True"}]}}
- name: everything of a CSR to "{at}" by {type}
  for:
    at: ["", /status, /approval]
    type: [merge, apply]
  do: PATCH {csrs}/{id}{at}?fieldManager=b-{case}
  type: "{type}"
  body: {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: "{id}", labels: {"by-{case}": me}}, spec: {usages: [any]}, status: {conditions: [{type: "example.com/{case}", status: "True", reason: r}]}}
- name: read the DaemonSet
  do: GET {daemonsets}/x
- name: read the CSR
  do: GET {csrs}/{id}
