shows: changes to spec are silently ignored
rows: [csr.replace, csr.patch, csr.spec]
report: 67
steps:
- name: create
  do: POST {csrs}
  body: {base: csr}
  save: {old: ""}
- name: replace, {says}
  for:
  - {says: usages, at: /spec/usages, value: [server auth]}
  - {says: the signer, at: /spec/signerName, value: example.com/other}
  - {says: the request, at: /spec/request, value: "{b64:p384.csr.pem}"}
  - {says: the expiration, at: /spec/expirationSeconds, value: 7200}
  - {says: the user, at: /spec/username, value: eve}
  - {says: the groups, at: /spec/groups, value: [eve]}
  - {says: extra, at: /spec/extra, value: {a: [b]}}
  - {says: the uid of the user, at: /spec/uid, value: "5"}
  - {says: usages that are wrong, at: /spec/usages, value: [frob, frob]}
  - {says: a signer that is wrong, at: /spec/signerName, value: x}
  - {says: an expiration that is wrong, at: /spec/expirationSeconds, value: 1}
  - {says: a request that is wrong, at: /spec/request, value: YQ==}
  - {says: an empty spec, at: /spec, value: {}}
  - {says: a spec of null, at: /spec, value: null}
  - {says: the status, at: /status, value: {certificate: "{b64:robot.cert.pem}", conditions: [{type: Approved, status: "True"}]}}
  - {says: a status that is wrong, at: /status, value: {certificate: YQ==, conditions: [{type: ""}]}}
  do: PUT {csrs}/{id}
  body: {base: csr, set: {/metadata/labels/step: "{case}", "{at}": "{value}"}}
- name: merge, {says}
  for:
  - {says: signer and certificate, body: {metadata: {labels: {step: m1}}, spec: {signerName: example.com/other}, status: {certificate: "{b64:robot.cert.pem}"}}}
  - {says: spec of null, body: {metadata: {labels: {step: m2}}, spec: null}}
  - {says: an approval, body: {metadata: {labels: {step: m3}}, status: {conditions: [{type: Approved, status: "True"}]}}}
  do: PATCH {csrs}/{id}
  type: merge
  body: "{body}"
- name: JSON patch, {says}
  for:
  - {says: a usage, body: [{op: add, path: /spec/usages/-, value: server auth}, {op: add, path: /metadata/labels/step, value: j1}]}
  - {says: the spec removed, body: [{op: remove, path: /spec}, {op: add, path: /metadata/labels/step, value: j2}]}
  do: PATCH {csrs}/{id}
  type: json-patch
  body: "{body}"
- name: strategic, {says}
  for:
  - {says: usages, body: {metadata: {labels: {step: s1}}, spec: {usages: [server auth]}}}
  - {says: spec replaced, body: {metadata: {labels: {step: s2}}, spec: {$patch: replace}}}
  do: PATCH {csrs}/{id}
  type: strategic
  body: "{body}"
- name: apply by another manager
  do: PATCH {csrs}/{id}?fieldManager=other
  type: apply
  body: {base: csr, set: {/metadata/labels/applied: "yes", /spec/signerName: example.com/other}}
- name: read
  do: GET {csrs}/{id}
