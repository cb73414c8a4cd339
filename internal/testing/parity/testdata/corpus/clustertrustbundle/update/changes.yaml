shows: the anchors can change, the signer cannot, and a PUT needs a resourceVersion
rows: [bundle.update]
steps:
- name: replace a missing bundle
  do: PUT {bundles}/{id}
  body: {base: clustertrustbundle}
- name: create
  do: POST {bundles}
  body: {base: clustertrustbundle}
  save: {created: ""}
- name: replace without a resourceVersion
  do: PUT {bundles}/{id}
  body: {base: clustertrustbundle}
- name: replace with the same content
  do: PUT {bundles}/{id}
  body: {base: "{created}"}
- name: replace {says}
  for: {says: [the anchors, an outdated version]}
  do: PUT {bundles}/{id}
  body: {base: "{created}", set: {/spec/trustBundle: "{text:authority.cert.pem}"}}
- name: patch {says}
  for:
  - {says: nothing, patch: {}}
  - {says: a label, patch: {metadata: {labels: {a: b}}}}
  - {says: an unqualified finalizer, patch: {metadata: {finalizers: [a]}}}
  - {says: the signer, patch: {spec: {signerName: example.com/robot}}}
  - {says: invalid anchors, patch: {spec: {trustBundle: text}}}
  - {says: the version, patch: {apiVersion: certificates.k8s.io/v1beta1}}
  do: PATCH {bundles}/{id}
  type: strategic
  body: "{patch}"
- name: apply with force={force}
  for: {force: ["false", "true"]}
  do: PATCH {bundles}/{id}?fieldManager=publisher&force={force}
  type: apply
  body: {base: clustertrustbundle}
- name: create by apply
  do: PATCH {bundles}/{id}new?fieldManager=publisher
  type: apply
  body: {base: clustertrustbundle, set: {/metadata/name: "{id}new"}}
- name: there is no status
  do: GET {bundles}/{id}/status
