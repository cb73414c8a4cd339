shows: server-set metadata fields, and validation of client-set ones
rows: [csr.create, csr.spec, definition.meta]
steps:
- name: create with {says}
  for:
  - {says: everything that is the server's, metadata: {uid: 11111111-1111-1111-1111-111111111111, generation: 7, creationTimestamp: "2001-02-03T04:05:06Z", deletionTimestamp: "2001-02-03T04:05:06Z", deletionGracePeriodSeconds: 9, selfLink: /x}}
  - {says: a negative generation, metadata: {generation: -1}}
  - {says: a version, metadata: {resourceVersion: "1"}}
  - {says: a version of 0, metadata: {resourceVersion: "0"}}
  - {says: a finalizer, metadata: {finalizers: [example.com/hold]}}
  - {says: finalizers that are none, metadata: {finalizers: [short, "", example.com/a b]}}
  - {says: an owner, metadata: {ownerReferences: [{apiVersion: v1, kind: Node, name: n1, uid: u1}]}}
  - {says: owners without anything, metadata: {ownerReferences: [{}]}}
  - {says: two controllers, metadata: {ownerReferences: [{apiVersion: v1, kind: Node, name: n1, uid: u1, controller: true}, {apiVersion: v1, kind: Node, name: n2, uid: u2, controller: true}]}}
  - {says: an event for an owner, metadata: {ownerReferences: [{apiVersion: v1, kind: Event, name: n1, uid: u1}]}}
  - {says: a label of 64 letters, metadata: {labels: {a: "{repeat:64:v}"}}}
  - {says: annotations of any form, metadata: {annotations: {a: "b c\nd", Example.com/A: ""}}}
  - {says: managed fields of another, metadata: {labels: {a: b}, managedFields: [{manager: earlier, operation: Apply, apiVersion: certificates.k8s.io/v1, fieldsType: FieldsV1, time: "2001-02-03T04:05:06Z", fieldsV1: {"f:metadata": {"f:labels": {"f:a": {}, "f:x": {}}}}}]}}
  do: POST {csrs}?fieldManager=m
  body: {base: csr, set: {/metadata: "{metadata}", /metadata/name: "{id}-{case}"}}
- name: all mistakes at once, in their order
  do: POST {csrs}
  body:
    apiVersion: certificates.k8s.io/v1
    kind: CertificateSigningRequest
    metadata: {name: a/b, labels: {-bad: x}, annotations: {-bad: x}, finalizers: [short], ownerReferences: [{apiVersion: v1, kind: "", name: "", uid: ""}]}
    spec: {request: AAAA, usages: [x, any, any], signerName: Example, expirationSeconds: 1}
    status: {conditions: [{type: "", status: nothing}], certificate: AAAA}
- name: the name alone is wrong
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: a/b}}
- name: a generation counts up when a deletion waits
  do: PATCH {csrs}/{id}-c1
  type: merge
  body: {metadata: {finalizers: [example.com/hold]}}
- name: delete it
  do: DELETE {csrs}/{id}-c1
- name: let it go
  do: PATCH {csrs}/{id}-c1/approval
  type: merge
  body: {metadata: {finalizers: []}}
- name: is it gone
  do: GET {csrs}/{id}-c1
