shows: listing all CSRs
alone: true
rows: [csr.list]
steps:
- name: list none
  do: GET {csrs}
- name: list none as {accept}
  for: {accept: [table, partial-list, protobuf]}
  do: GET {csrs}
  accept: "{accept}"
- name: create {x}
  for: {x: [b, a, C, "é"]}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{x}"}}
- name: list
  do: GET {csrs}
- name: list, {says}
  for:
  - {says: two, query: "?limit=2"}
  - {says: a signer, query: "?fieldSelector=spec.signerName%3Dexample.com/robot"}
  - {says: no signer like it, query: "?fieldSelector=spec.signerName%3Dexample.com/none"}
  - {says: from the cache, query: "?resourceVersion=0"}
  do: GET {csrs}{query}
- name: list in a namespace
  do: GET /apis/certificates.k8s.io/v1/namespaces/default/certificatesigningrequests
