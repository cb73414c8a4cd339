shows: validation of conditions on each endpoint
rows: [csr.approval, csr.status, csr.conditions]
report: 20
steps:
- name: create with a status
  do: POST {csrs}
  body: {base: csr, set: {/status: {conditions: [{type: Approved, status: "True"}], certificate: "{b64:robot.cert.pem}"}}}
- name: approve on the main resource
  do: PATCH {csrs}/{id}
  type: merge
  body: {metadata: {labels: {step: main}}, status: {conditions: [{type: Approved, status: "True"}]}}
- name: status, {says}
  for:
  - {says: Approved, value: [{type: Approved, status: "True"}]}
  - {says: Denied, value: [{type: Denied, status: "True"}]}
  - {says: Approved and Failed, value: [{type: Approved, status: "True"}, {type: Failed, status: "True"}]}
  do: PATCH {csrs}/{id}/status
  type: merge
  body: {status: {conditions: "{value}"}}
- name: approval, {says}
  for:
  - {says: no status, value: [{type: Approved}]}
  - {says: status False, value: [{type: Approved, status: "False"}]}
  - {says: status Unknown, value: [{type: Approved, status: Unknown}]}
  - {says: status true, value: [{type: Approved, status: "true"}]}
  - {says: a boolean, value: [{type: Approved, status: true}]}
  - {says: Denied with False, value: [{type: Denied, status: "False"}]}
  - {says: Failed with False, value: [{type: Failed, status: "False"}]}
  - {says: Approved twice, value: [{type: Approved, status: "True"}, {type: Approved, status: "True"}]}
  - {says: Approved and Denied, value: [{type: Approved, status: "True"}, {type: Denied, status: "True"}]}
  - {says: Denied and Approved, value: [{type: Denied, status: "True"}, {type: Approved, status: "True"}]}
  - {says: no type, value: [{status: "True"}]}
  - {says: nothing in it, value: [{}]}
  - {says: null in the list, value: [null]}
  - {says: three mistakes, value: [{type: ""}, {type: Approved, status: x}, {type: Approved, status: "True"}]}
  - {says: an unknown field, value: [{type: Approved, status: "True", frob: 1, lastProbeTime: null}]}
  - {says: a time that is none, value: [{type: Approved, status: "True", lastUpdateTime: now}]}
  - {says: a text, value: Approved}
  - {says: a condition of its own with False, value: [{type: Weird, status: "False", reason: R, message: m}]}
  - {says: the same with another status, value: [{type: Weird, status: "True", reason: R, message: m}]}
  - {says: without it, value: []}
  - {says: Approved with times, value: [{type: Approved, status: "True", reason: R, message: m, lastUpdateTime: "2001-02-03T04:05:06Z", lastTransitionTime: "2002-02-03T04:05:06Z"}]}
  - {says: another reason and no times, value: [{type: Approved, status: "True", reason: S, message: m}]}
  - {says: another message, value: [{type: Approved, status: "True", reason: S, message: n, lastUpdateTime: "2003-02-03T04:05:06Z"}]}
  - {says: Failed beside it, value: [{type: Approved, status: "True"}, {type: Failed, status: "True"}]}
  - {says: Denied beside it, value: [{type: Approved, status: "True"}, {type: Failed, status: "True"}, {type: Denied, status: "True"}]}
  - {says: Denied in its place, value: [{type: Denied, status: "True"}, {type: Failed, status: "True"}]}
  - {says: without Failed, value: [{type: Approved, status: "True"}]}
  - {says: none, value: []}
  - {says: null, value: null}
  - {says: the other order, value: [{type: Failed, status: "True"}, {type: Approved, status: "True"}]}
  do: PATCH {csrs}/{id}/approval
  type: merge
  body: {metadata: {labels: {step: "{case}"}}, status: {conditions: "{value}"}}
- name: status, then {says}
  for:
  - {says: without Failed, value: [{type: Approved, status: "True"}]}
  - {says: without Approved, value: [{type: Failed, status: "True"}]}
  - {says: one of its own, value: [{type: Failed, status: "True"}, {type: Approved, status: "True"}, {type: Weird, status: "False"}]}
  - {says: one of its own without status, value: [{type: Failed, status: "True"}, {type: Approved, status: "True"}, {type: Weird}]}
  - {says: one of its own with status Maybe, value: [{type: Failed, status: "True"}, {type: Approved, status: "True"}, {type: Weird, status: Maybe}]}
  - {says: without its own, value: [{type: Failed, status: "True"}, {type: Approved, status: "True"}]}
  - {says: an empty type, value: [{type: Failed, status: "True"}, {type: Approved, status: "True"}, {type: "", status: "True"}]}
  - {says: another reason of Approved, value: [{type: Failed, status: "True"}, {type: Approved, status: "True", reason: Other, message: other}]}
  - {says: Approved before Failed, value: [{type: Approved, status: "True"}, {type: Failed, status: "True"}]}
  - {says: Approved with False, value: [{type: Approved, status: "False"}, {type: Failed, status: "True"}]}
  - {says: Approved twice, value: [{type: Approved, status: "True"}, {type: Approved, status: "True"}, {type: Failed, status: "True"}]}
  - {says: another reason of Failed, value: [{type: Approved, status: "True"}, {type: Failed, status: "True", reason: Broken}]}
  - {says: Denied, value: [{type: Approved, status: "True"}, {type: Failed, status: "True"}, {type: Denied, status: "True"}]}
  do: PATCH {csrs}/{id}/status
  type: merge
  body: {metadata: {labels: {step: "s{case}"}}, status: {conditions: "{value}"}}
- name: read
  do: GET {csrs}/{id}
