shows: CBOR requests and responses when the feature gate is on
rows: [content.in, content.out, patch.apply]
profile: cbor
steps:
- name: create a DaemonSet
  do: POST {daemonsets}
  type: cbor
  accept: cbor
  body: {base: daemonset, set: {/metadata/annotations: {a: "<é>"}}}
- name: create a CSR
  do: POST {csrs}
  type: cbor
  accept: cbor
  body: {base: csr}
- name: read {at}
  for: {at: ["{daemonsets}/x", "{daemonsets}", "{daemonsets}/missing", "{csrs}/{id}", "{daemonsets}/x/status"]}
  do: GET {at}
  accept: cbor
- name: read for {accept}
  for: {accept: ["application/cbor, application/json", "application/json, application/cbor", "application/cbor;q=0.5, application/json", "*/*", "application/cbor;as=Table;g=meta.k8s.io;v=v1", "application/cbor;as=PartialObjectMetadata;g=meta.k8s.io;v=v1", application/cbor-seq, "application/cbor;stream=watch", text/html]}
  do: GET {daemonsets}/x
  accept: "{accept}"
- name: create with {says}, {mode}
  for:
    mode: [Strict, Warn]
    body:
    - {says: an unknown field, at: /spec/frob, value: 1}
    - {says: a field in capitals, at: /spec/MinReadySeconds, value: 1}
    - {says: a text for a number, at: /spec/minReadySeconds, value: "1"}
    - {says: a fraction, at: /spec/minReadySeconds, value: 1.5}
    - {says: a negative number, at: /spec/minReadySeconds, value: -1}
    - {says: another kind, at: /kind, value: Deployment}
  do: POST {daemonsets}?dryRun=All&fieldValidation={mode}
  type: cbor
  body: {base: daemonset, set: {/metadata/name: y, "{at}": "{value}"}}
- name: a body of {says}
  for:
  - {says: nothing, raw: ""}
  - {says: JSON, raw: e30=}
  - {says: the self-described tag alone, raw: 2dn3}
  - {says: an empty map, raw: 2dn3oA==}
  - {says: an empty map without the tag, raw: oA==}
  - {says: an array, raw: 2dn3gA==}
  - {says: a number, raw: 2dn3BQ==}
  - {says: null, raw: 2dn39g==}
  - {says: two items, raw: 2dn3oKA=}
  - {says: half a map, raw: 2dn3oQ==}
  - {says: a map with a number as a key, raw: 2dn3oQEC}
  - {says: a key twice, raw: 2dn3okFhAUFhAg==}
  - {says: undefined, raw: 2dn39w==}
  - {says: a text that is no UTF-8, raw: 2dn3oURraW5kYf8=}
  - {says: a map of no fixed length, raw: 2dn3v/8=}
  do: POST {daemonsets}
  type: cbor
  raw64: "{raw}"
- name: apply in CBOR, {says}
  for:
  - {says: a label, kind: DaemonSet, metadata: {name: x, labels: {a: b}}, spec: {}}
  - {says: an unknown field, kind: DaemonSet, metadata: {name: x}, spec: {frob: 1}}
  - {says: managedFields, kind: DaemonSet, metadata: {name: x, managedFields: []}, spec: {}}
  - {says: another kind, kind: Deployment, metadata: {name: x}, spec: {}}
  do: PATCH {daemonsets}/x?fieldManager=m
  type: apply-cbor
  body: {apiVersion: apps/v1, kind: "{kind}", metadata: "{metadata}", spec: "{spec}"}
- name: an apply of {says}
  for:
  - {says: nothing, raw: ""}
  - {says: JSON, raw: e30=}
  - {says: an empty map, raw: 2dn3oA==}
  - {says: an array, raw: 2dn3gA==}
  do: PATCH {daemonsets}/x?fieldManager=m
  type: application/apply-patch+cbor
  raw64: "{raw}"
- name: a CSR approved in CBOR
  do: PATCH {csrs}/{id}/approval?fieldManager=m
  type: apply-cbor
  accept: cbor
  body: {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: "{id}"}, status: {conditions: [{type: Approved, status: "True", reason: r}]}}
- name: what etcd holds is protobuf
  etcd: {get: "/registry/daemonsets/{ns}/x"}
- name: a watch as {accept}
  for: {accept: [cbor, application/cbor-seq, "application/cbor;stream=watch"]}
  do: GET {daemonsets}?watch=true&resourceVersion=0&timeoutSeconds=1
  accept: "{accept}"
- name: a merge patch answered in CBOR
  do: PATCH {daemonsets}/x
  type: merge
  accept: cbor
  body: {metadata: {labels: {c: b}}}
- name: a merge patch in CBOR
  do: PATCH {daemonsets}/x
  type: application/merge-patch+cbor
  raw64: 2dn3oA==
- name: put as CBOR
  do: PUT {daemonsets}/x
  type: cbor
  body: {base: daemonset, set: {/spec/minReadySeconds: 3}}
- name: discovery in CBOR, {at}
  for: {at: [/apis/apps, /apis/apps/v1]}
  do: GET {at}
  accept: cbor
- name: options of a deletion in CBOR
  do: DELETE {daemonsets}/x
  type: cbor
  accept: cbor
  body: {apiVersion: v1, kind: DeleteOptions, dryRun: [All]}
