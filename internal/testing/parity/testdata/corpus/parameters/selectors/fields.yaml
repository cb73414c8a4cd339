shows: field selectors by resource and operation, for authorized and unauthorized users
rows: [parameter.selectors, definition.fieldselectorrequirement]
steps:
- name: a DaemonSet
  do: POST {daemonsets}
  body: {base: daemonset}
- name: a CSR
  do: POST {csrs}
  body: {base: csr, set: {/metadata/labels: {id: "{id}"}}}
- name: CSRs as {who}, {says}
  for:
    who: [admin, bob]
    how: &csr-fields
    - {says: a signer, s: spec.signerName=example.com/robot}
    - {says: a signer with two signs, s: spec.signerName==example.com/robot}
    - {says: not a signer, s: spec.signerName!=example.com/robot}
    - {says: no signer, s: spec.signerName=}
    - {says: a name, s: "metadata.name={id}"}
    - {says: a name and a signer, s: "metadata.name={id},spec.signerName=example.com/robot"}
    - {says: a name that is no other, s: "metadata.name={id},metadata.name!=x"}
    - {says: a namespace, s: metadata.namespace=default}
    - {says: a user, s: spec.username=admin}
    - {says: usages, s: spec.usages=x}
    - {says: a status, s: status.certificate=x}
    - {says: in a set, s: "metadata.name in (a,b)"}
    - {says: that is there, s: metadata.name}
    - {says: with an escape, s: 'metadata.name=a\,b'}
    - {says: with an escape that is none, s: 'metadata.name=a\b'}
    - {says: a comma alone, s: ","}
    - {says: spaces around, s: " metadata.name = x "}
    - {says: a name in capitals, s: METADATA.NAME=x}
    - {says: one field that is known and one that isn't, s: "metadata.name=x,frob=y"}
  as: "{who}"
  do: GET {csrs}?labelSelector=id%3D{id}
  query: {fieldSelector: "{s}"}
  accept: partial-list
- name: DaemonSets as bob, {says}
  for:
  - {says: a name, s: metadata.name=x}
  - {says: an unknown field, s: frob=x}
  - {says: no selector, s: "="}
  as: bob
  do: GET {daemonsets}
  query: {fieldSelector: "{s}"}
- name: delete a collection, {says}
  for:
  - {says: an unknown field, s: status.numberReady=0}
  - {says: that can't be parsed, s: frob}
  - {says: another name, s: metadata.name=other}
  do: DELETE {daemonsets}
  query: {fieldSelector: "{s}"}
- name: delete a collection of CSRs, {says}
  for:
  - {says: an unknown field, s: spec.username=x}
  - {says: another signer, s: spec.signerName=example.com/other}
  do: DELETE {csrs}?labelSelector=id%3D{id}
  query: {fieldSelector: "{s}"}
- name: watch, {says}
  for:
  - {says: an unknown field, s: status.numberReady=0}
  - {says: that can't be parsed, s: frob}
  do: GET {daemonsets}?watch=1&timeoutSeconds=1
  query: {fieldSelector: "{s}"}
- name: a read has no selector
  do: GET {daemonsets}/x?fieldSelector=frob&labelSelector=a%20b%20c
- name: two selectors
  do: GET {daemonsets}?fieldSelector=metadata.name%3Dx&fieldSelector=metadata.name%3Dy
  accept: partial-list
- name: a deletion of one has no selector
  do: DELETE {daemonsets}/x?fieldSelector=frob
- name: who is left
  do: GET {csrs}?labelSelector=id%3D{id}
  accept: partial-list
