shows: a merge patch of a CSR or its subresources changes only that endpoint's fields
rows: [patch.merge]
steps:
- name: create
  do: POST {csrs}
  body: {base: csr}
- name: "{at} gets {says}"
  for:
    at: ["/{id}", "/{id}/approval", "/{id}/status"]
    patch:
    - {says: a list, raw: "[]"}
    - {says: a number as a request, raw: '{"spec":{"request":5}}'}
    - {says: no base64 as a request, raw: '{"spec":{"request":"%%"}}'}
    - {says: another signer and other usages, raw: '{"spec":{"signerName":"other.io/x","usages":["any"]}}'}
    - {says: the spec of null, raw: '{"spec":null}'}
    - {says: a condition without type, raw: '{"status":{"conditions":[{"status":"True"}]}}'}
    - {says: an unknown field of the status, raw: '{"status":{"phase":"x"}}'}
    - {says: another kind, raw: '{"kind":"CertificateSigningRequestList"}'}
  do: PATCH {csrs}{at}
  type: merge
  raw: "{raw}"
- name: "{at} gets a condition of the user"
  for: [{at: "/{id}", seen: Main}, {at: "/{id}/approval", seen: Approval}, {at: "/{id}/status", seen: Status}]
  do: PATCH {csrs}{at}
  type: merge
  body: {status: {conditions: [{type: "example.com/{seen}", status: "False", reason: r}]}}
