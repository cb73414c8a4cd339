shows: status conditions are not validated
rows: [daemonset.status]
report: 17
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: conditions, {says}
  for:
  - {says: one, value: [{type: X, status: "True", reason: R, message: m, lastTransitionTime: "2001-02-03T04:05:06Z"}]}
  - {says: one of a type twice with an odd status, value: [{type: X, status: "True"}, {type: X, status: maybe}]}
  - {says: one that is empty, value: [{}]}
  - {says: with a time of fractions, value: [{type: X, status: "True", lastTransitionTime: "2001-02-03T04:05:06.789Z"}]}
  - {says: with a time of another zone, value: [{type: X, status: "True", lastTransitionTime: "2001-02-03T04:05:06+02:00"}]}
  - {says: with a time that is none, value: [{type: X, status: "True", lastTransitionTime: now}]}
  - {says: with a boolean for the status, value: [{type: X, status: true}]}
  - {says: with an unknown field, value: [{type: X, status: "True", lastUpdateTime: null, observedGeneration: 1}]}
  - {says: none, value: []}
  - {says: null, value: null}
  - {says: an object, value: {}}
  do: PATCH {daemonsets}/x/status
  type: merge
  body: {status: {conditions: "{value}"}}
- name: strategic, {says}
  for:
  - {says: two, value: [{type: A, status: "True"}, {type: B, status: "True"}]}
  - {says: one of them changed, value: [{type: A, status: "False"}]}
  - {says: one of them deleted, value: [{type: B, $patch: delete}]}
  - {says: without a type, value: [{status: "True"}]}
  do: PATCH {daemonsets}/x/status
  type: strategic
  body: {status: {conditions: "{value}"}}
- name: apply, {says}
  for:
  - {says: one more, value: [{type: C, status: "True", lastTransitionTime: null}]}
  - {says: the same type twice, value: [{type: C, status: "True"}, {type: C, status: "False"}]}
  - {says: without a type, value: [{status: "True"}]}
  - {says: none any more, value: []}
  do: PATCH {daemonsets}/x/status?fieldManager=m
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, status: {conditions: "{value}"}}
- name: read the status
  do: GET {daemonsets}/x/status
