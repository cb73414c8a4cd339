shows: a body of the internal version in CBOR
rows: [definition.apiversions, content.in]
profile: cbor
steps:
- name: a {what}
  for:
  - {what: DaemonSet, to: "{daemonsets}", body: {apiVersion: apps/__internal, kind: DaemonSet, name: x, metadata: {name: x}, Spec: {MinReadySeconds: 3}}}
  - {what: DaemonSet with a wrong type, to: "{daemonsets}", body: {apiVersion: apps/__internal, kind: DaemonSet, Spec: {MinReadySeconds: x}}}
  - {what: CSR, to: "{csrs}", body: {apiVersion: certificates.k8s.io/__internal, kind: CertificateSigningRequest, Frob: 1, spec: {}}}
  do: POST {to}
  type: cbor
  body: "{body}"
