shows: every patch type changes metadata or returns an error
rows: [csr.patch]
steps:
- name: create
  do: POST {csrs}
  body: {base: csr}
- name: merge, {says}
  for:
  - {says: a label, body: {metadata: {labels: {a: "1"}}}}
  - {says: a label of null, body: {metadata: {labels: {a: null}}}}
  - {says: another name, body: {metadata: {name: y}}}
  - {says: another uid, body: {metadata: {uid: y}}}
  - {says: an old version, body: {metadata: {resourceVersion: "1"}}}
  - {says: another kind, body: {kind: Pod}}
  - {says: an old version of the group, body: {apiVersion: certificates.k8s.io/v1beta1}}
  - {says: an unknown field, body: {spec: {frob: 1}, metadata: {labels: {b: "1"}}}}
  - {says: a number for usages, body: {spec: {usages: 1}}}
  - {says: a list, body: []}
  do: PATCH {csrs}/{id}
  type: merge
  body: "{body}"
- name: JSON, {says}
  for:
  - {says: a test that holds, body: [{op: test, path: /spec/signerName, value: example.com/robot}, {op: add, path: /metadata/labels, value: {j: "1"}}]}
  - {says: a test that fails, body: [{op: test, path: /spec/signerName, value: other}]}
  - {says: a member that isn't there, body: [{op: remove, path: /metadata/frob}]}
  - {says: an operation nobody knows, body: [{op: frob, path: /spec}]}
  - {says: copy of the user, body: [{op: copy, from: /spec/signerName, path: /metadata/annotations}]}
  do: PATCH {csrs}/{id}
  type: json-patch
  body: "{body}"
- name: strategic, {says}
  for:
  - {says: labels replaced, body: {metadata: {labels: {$patch: replace, s: "1"}}}}
  - {says: labels deleted, body: {metadata: {labels: {$patch: delete}}}}
  - {says: finalizers merged, body: {metadata: {finalizers: [example.com/a]}}}
  - {says: a finalizer deleted from the list, body: {metadata: {$deleteFromPrimitiveList/finalizers: [example.com/a]}}}
  - {says: a directive nobody knows, body: {spec: {$patch: frob}}}
  do: PATCH {csrs}/{id}
  type: strategic
  body: "{body}"
- name: "{type}, one that isn't there, {part}"
  for: {type: [merge, strategic], part: ["", /status, /approval]}
  do: PATCH {csrs}/{id}none{part}
  type: "{type}"
  body: {metadata: {labels: {a: b}}}
