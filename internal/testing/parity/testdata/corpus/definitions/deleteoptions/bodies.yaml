shows: DeleteOptions as the body of a CSR deletion, in every encoding
rows: [definition.deleteoptions, parameter.delete]
report: 76
steps:
- name: the one to delete
  do: POST {csrs}
  save: {uid: /metadata/uid, rv: /metadata/resourceVersion}
  body: {base: csr, set: {/metadata/labels: {id: "{id}"}}}
- name: delete with {says}
  for:
  - {says: kind DeleteOptions and no version, body: {dryRun: [All], kind: DeleteOptions}}
  - {says: a version and no kind, body: {dryRun: [All], apiVersion: v1}}
  - {says: kind and version, body: {dryRun: [All], kind: DeleteOptions, apiVersion: v1}}
  - {says: the version of the group, body: {dryRun: [All], kind: DeleteOptions, apiVersion: certificates.k8s.io/v1}}
  - {says: the version of meta, body: {dryRun: [All], kind: DeleteOptions, apiVersion: meta.k8s.io/v1}}
  - {says: the version of another group, body: {dryRun: [All], kind: DeleteOptions, apiVersion: apps/v1}}
  - {says: an old version, body: {dryRun: [All], kind: DeleteOptions, apiVersion: certificates.k8s.io/v1beta1}}
  - {says: a version that isn't there, body: {dryRun: [All], kind: DeleteOptions, apiVersion: certificates.k8s.io/v9}}
  - {says: an unknown kind, body: {dryRun: [All], kind: Frob, apiVersion: v1}}
  - {says: the kind of options of another sort, body: {dryRun: [All], kind: CreateOptions, apiVersion: v1}}
  - {says: the kind of a list, body: {dryRun: [All], kind: CertificateSigningRequestList, apiVersion: certificates.k8s.io/v1, items: []}}
  - {says: the kind of the object, body: {dryRun: [All], kind: CertificateSigningRequest, apiVersion: certificates.k8s.io/v1}}
  - {says: the right uid, body: {dryRun: [All], preconditions: {uid: "{uid}"}}}
  - {says: the wrong uid, body: {dryRun: [All], preconditions: {uid: nope}}}
  - {says: the right version, body: {dryRun: [All], preconditions: {resourceVersion: "{rv}"}}}
  - {says: the wrong version, body: {dryRun: [All], preconditions: {resourceVersion: "1"}}}
  - {says: a version that is none, body: {dryRun: [All], preconditions: {resourceVersion: abc}}}
  - {says: an empty uid, body: {dryRun: [All], preconditions: {uid: ""}}}
  - {says: an empty version, body: {dryRun: [All], preconditions: {resourceVersion: ""}}}
  - {says: the right uid and the wrong version, body: {dryRun: [All], preconditions: {uid: "{uid}", resourceVersion: "1"}}}
  - {says: preconditions of nothing, body: {dryRun: [All], preconditions: {}}}
  - {says: preconditions of null, body: {dryRun: [All], preconditions: null}}
  - {says: preconditions of a text, body: {dryRun: [All], preconditions: frob}}
  - {says: an unknown precondition, body: {dryRun: [All], preconditions: {generation: 1}}}
  - {says: grace of a text, body: {dryRun: [All], gracePeriodSeconds: "1"}}
  - {says: grace of a fraction, body: {dryRun: [All], gracePeriodSeconds: 1.5}}
  - {says: grace that is too large, body: {dryRun: [All], gracePeriodSeconds: 9223372036854775808}}
  - {says: orphans of a text, body: {dryRun: [All], orphanDependents: "true"}}
  - {says: a policy of a number, body: {dryRun: [All], propagationPolicy: 1}}
  - {says: an empty policy, body: {dryRun: [All], propagationPolicy: ""}}
  - {says: a policy in small letters, body: {dryRun: [All], propagationPolicy: background}}
  - {says: a field in another case, body: {dryRun: [All], DryRun: [All]}}
  - {says: an unknown field, body: {dryRun: [All], frob: 1}}
  do: DELETE {csrs}/{id}?dryRun=All
  body: "{body}"
- name: delete with raw {says}
  for:
  - {says: garbage, raw: frob, kind: json}
  - {says: an open brace, raw: "{", kind: json}
  - {says: a list, raw: "[]", kind: json}
  - {says: a text, raw: '"a"', kind: json}
  - {says: two objects, raw: '{"dryRun":["All"]} {}', kind: json}
  - {says: a field twice, raw: '{"dryRun":["All"],"gracePeriodSeconds":1,"gracePeriodSeconds":2}', kind: json}
  - {says: YAML, raw: "kind: DeleteOptions\napiVersion: v1\ndryRun: [All]\n", kind: yaml}
  - {says: YAML that calls itself JSON, raw: "kind: DeleteOptions\ndryRun: [All]\n", kind: json}
  - {says: JSON that calls itself YAML, raw: '{"dryRun":["All"],"gracePeriodSeconds":1}', kind: yaml}
  - {says: JSON that calls itself a patch, raw: '{"dryRun":["All"]}', kind: merge}
  - {says: JSON that calls itself a text, raw: '{"dryRun":["All"]}', kind: text/plain}
  - {says: JSON that has no type, raw: '{"dryRun":["All"]}', kind: ""}
  - {says: nothing, raw: "", kind: json}
  - {says: spaces, raw: "  ", kind: json}
  do: DELETE {csrs}/{id}?dryRun=All
  type: "{kind}"
  raw: "{raw}"
- name: delete with options in protobuf
  do: DELETE {csrs}/{id}?dryRun=All
  type: protobuf
  body: {kind: DeleteOptions, apiVersion: v1, propagationPolicy: Background, dryRun: [All]}
- name: "delete, answered as {as}"
  for: {as: [yaml, protobuf, table, partial]}
  do: DELETE {csrs}/{id}?dryRun=All
  accept: "{as}"
- name: delete by {path}
  for: {path: [/status, /approval]}
  do: DELETE {csrs}/{id}{path}
- name: delete as bob
  as: bob
  do: DELETE {csrs}/{id}
- name: it is still there
  do: GET {csrs}/{id}
- name: delete with the right uid and version
  do: DELETE {csrs}/{id}
  body: {preconditions: {uid: "{uid}", resourceVersion: "{rv}"}}
- name: delete again
  do: DELETE {csrs}/{id}
  body: {preconditions: {uid: "{uid}"}}
- name: another
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}-null"}}
- name: delete with raw null
  do: DELETE {csrs}/{id}-null?dryRun=All
  raw: "null"
- name: is it gone
  do: GET {csrs}/{id}-null
