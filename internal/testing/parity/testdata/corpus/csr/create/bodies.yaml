shows: invalid request bodies
rows: [csr.create, csr.spec]
steps:
- name: create, without {at}
  for: {at: [/spec, /metadata, /kind, /apiVersion]}
  do: POST {csrs}
  body: {base: csr, remove: ["{at}"]}
- name: create, {says}
  for:
  - {says: an empty spec, at: /spec, value: {}}
  - {says: a spec of null, at: /spec, value: null}
  - {says: a spec that is a list, at: /spec, value: []}
  - {says: another kind, at: /kind, value: Pod}
  - {says: the old version, at: /apiVersion, value: certificates.k8s.io/v1beta1}
  - {says: an unknown field, at: /spec/frob, value: 1}
  - {says: a label whose name is wrong, at: /metadata/labels, value: {"a b": c}}
  - {says: a label whose value is wrong, at: /metadata/labels, value: {ok: "d e"}}
  - {says: annotations that are wrong, at: /metadata/annotations, value: {"a b": c}}
  - {says: a finalizer without a slash, at: /metadata/finalizers, value: [wait]}
  - {says: an owner without uid, at: /metadata/ownerReferences, value: [{apiVersion: v1, kind: Node, name: n}]}
  - {says: a version, at: /metadata/resourceVersion, value: "5"}
  - {says: several mistakes, at: /spec, value: {request: "", signerName: x, usages: [frob, frob], expirationSeconds: 5}}
  - {says: several mistakes and a name, at: /spec, value: {request: YQ==, usages: []}}
  - {says: a status that is wrong, at: /status, value: {certificate: YQ==, conditions: [{type: ""}]}}
  - {says: a status of its own, at: /status, value: {conditions: [{type: Failed, status: "True"}]}}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}{case}", "{at}": "{value}"}}
- name: create with dryRun, {says}
  for:
  - {says: right, value: example.com/robot}
  - {says: wrong, value: x}
  do: POST {csrs}?dryRun=All
  body: {base: csr, set: {/metadata/name: "{id}dry", /spec/signerName: "{value}"}}
- name: read after the dry run
  do: GET {csrs}/{id}dry
