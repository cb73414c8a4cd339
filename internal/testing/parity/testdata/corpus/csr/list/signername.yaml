shows: listing CSRs by signerName
rows: [csr.list, csr.signername]
steps:
- name: create for {signer}
  for: {signer: [robot, other, robot.two]}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}{case}", /metadata/labels: {s: "{id}"}, /spec/signerName: "{id}.example.com/{signer}"}}
- name: list, {says}
  for:
  - {says: one signer, selector: "spec.signerName={id}.example.com/robot"}
  - {says: two equals signs, selector: "spec.signerName=={id}.example.com/robot"}
  - {says: not one signer, selector: "spec.signerName!={id}.example.com/robot"}
  - {says: not two, selector: "spec.signerName!={id}.example.com/robot,spec.signerName!={id}.example.com/other"}
  - {says: two that exclude one another, selector: "spec.signerName={id}.example.com/robot,spec.signerName={id}.example.com/other"}
  - {says: signer and name, selector: "spec.signerName={id}.example.com/robot,metadata.name={id}c1"}
  - {says: signer and another name, selector: "spec.signerName={id}.example.com/robot,metadata.name={id}c2"}
  - {says: name, selector: "metadata.name={id}c1"}
  - {says: an empty signer, selector: "spec.signerName="}
  - {says: capitals, selector: "spec.SignerName=x"}
  - {says: the user, selector: "spec.username=admin"}
  - {says: the namespace, selector: "metadata.namespace=default"}
  - {says: no namespace, selector: "metadata.namespace="}
  - {says: an old name of the field, selector: "signerName=x"}
  - {says: no operator, selector: spec.signerName}
  - {says: a comma that is escaped, selector: "spec.signerName=a\\,b"}
  do: GET {csrs}
  query: {labelSelector: "s={id}", fieldSelector: "{selector}"}
- name: list in pages
  do: GET {csrs}
  query: {labelSelector: "s={id}", limit: "2"}
- name: list as {accept}
  for: {accept: [table, partial-list, protobuf, yaml]}
  do: GET {csrs}
  accept: "{accept}"
  query: {labelSelector: "s={id}", fieldSelector: "spec.signerName={id}.example.com/other"}
- name: delete the collection of a signer
  do: DELETE {csrs}
  query: {labelSelector: "s={id}", fieldSelector: "spec.signerName={id}.example.com/other"}
- name: list what is left
  do: GET {csrs}
  query: {labelSelector: "s={id}"}
