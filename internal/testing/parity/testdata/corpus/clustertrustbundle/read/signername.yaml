shows: bundles are listed, watched and deleted by signer
rows: [bundle.read, bundle.delete]
steps:
- name: create without a signer
  do: POST {bundles}
  body: {base: clustertrustbundle}
  save: {rv: /metadata/resourceVersion}
- watch: w
  name: watch a signer
  do: GET {bundles}?watch=true&resourceVersion={rv}&fieldSelector=spec.signerName%3D{id}.example.com/robot
- name: create for {signer}
  for: {signer: [robot, other]}
  do: POST {bundles}
  body: {base: clustertrustbundle, set: {/metadata/name: "{id}.example.com:{signer}:a", /spec/signerName: "{id}.example.com/{signer}"}}
- name: read as {form}
  for: {form: [json, yaml, protobuf, table, partial]}
  do: GET {bundles}/{id}.example.com:robot:a
  accept: "{form}"
- name: list as {form}
  for: {form: [protobuf, table]}
  do: GET {bundles}?labelSelector=id%3D{id}
  accept: "{form}"
- name: list by {selector}
  for: {selector: ["spec.signerName={id}.example.com/robot", "spec.signerName=", "spec.signerName!=", "metadata.name={id}", "spec.trustBundle=a"]}
  do: GET {bundles}
  query: {labelSelector: "id={id}", fieldSelector: "{selector}"}
- name: delete a signer's bundles
  do: DELETE {bundles}?fieldSelector=spec.signerName%3D{id}.example.com/robot
- name: delete {says}
  for: {says: [a bundle, a missing bundle]}
  do: DELETE {bundles}/{id}
- events: w
  count: 2
  name: events of the signer
