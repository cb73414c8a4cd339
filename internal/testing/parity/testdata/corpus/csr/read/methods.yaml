shows: unsupported methods on CSR paths, and invalid names
rows: [csr.read, csr.create, csr.delete]
steps:
- name: create
  do: POST {csrs}
  body: {base: csr}
- name: POST at {at}
  for: {at: ["/{id}", "/{id}/frob"]}
  do: POST {csrs}{at}
  body: {base: csr}
- name: PUT at {at}
  for: {at: ["", "/{id}/frob", "/{id}/status/frob"]}
  do: PUT {csrs}{at}
  body: {base: csr}
- name: PATCH at {at}
  for: {at: ["", "/{id}/frob"]}
  do: PATCH {csrs}{at}
  type: merge
  body: {}
- name: OPTIONS at {at}
  for: {at: ["", "/{id}", "/{id}/approval"]}
  do: OPTIONS {csrs}{at}
- name: HEAD at {at}
  for: {at: ["", "/{id}", "/{id}/status"]}
  do: HEAD {csrs}{at}
- name: a method nobody knows at {at}
  for: {at: ["", "/{id}"]}
  do: FROB {csrs}{at}
- name: read the name {segment}
  for: {segment: ["%2e", "%2e%2e", "a%25b", "a%2Fb", "%20", "%00", "%ff", "a;b", "a+b", "a%20b"]}
  do: GET {csrs}/{segment}
- name: delete the name {segment}
  for: {segment: ["%2e", "a%25b", "%00", "%ff"]}
  do: DELETE {csrs}/{segment}
- name: read {part} of the name {segment}
  for: {segment: ["%2e", "a%25b", "%20"], part: [status, approval]}
  do: GET {csrs}/{segment}/{part}
- name: replace {part} of the name {segment}
  for: {segment: ["%2e", "a%25b"], part: [status, approval]}
  do: PUT {csrs}/{segment}/{part}
  body: {base: csr}
- name: the singular
  do: GET /apis/certificates.k8s.io/v1/certificatesigningrequest
- name: the short name
  do: GET /apis/certificates.k8s.io/v1/csr
- name: capitals
  do: GET /apis/certificates.k8s.io/v1/CertificateSigningRequests/{id}
- name: a version that never was
  do: GET /apis/certificates.k8s.io/v9/certificatesigningrequests/{id}
- name: the watch of a part
  do: GET /apis/certificates.k8s.io/v1/watch/certificatesigningrequests/{id}/status
- name: create at the watch
  do: POST /apis/certificates.k8s.io/v1/watch/certificatesigningrequests
  body: {base: csr}
