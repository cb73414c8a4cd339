shows: field ownership after applying through a subresource
rows: [patch.apply, definition.fieldsv1]
report: 11
steps:
- name: a DaemonSet by apply
  do: PATCH {daemonsets}/x?fieldManager=m
  type: apply
  body: {base: daemonset}
- name: its status, with a label and a spec
  do: PATCH {daemonsets}/x/status?fieldManager=st
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x, labels: {s: t}}, spec: {minReadySeconds: 8}, status: {numberReady: 4}}
- name: its conditions, {says}
  for:
  - {says: two, manager: st, status: {numberReady: 4, conditions: [{type: A, status: "True"}, {type: B, status: "True"}]}}
  - {says: one of another manager, manager: su, status: {conditions: [{type: C, status: "True"}]}}
  - {says: one of both, manager: sv, status: {conditions: [{type: A, status: "False"}]}}
  - {says: one of both by force, manager: sv&force=true, status: {conditions: [{type: A, status: "False"}]}}
  do: PATCH {daemonsets}/x/status?fieldManager={manager}
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, status: "{status}"}
- pause: 1100ms
- name: later its conditions, {says}
  for:
  - {says: the first manager takes all but one away, manager: st, status: {conditions: [{type: B, status: "True"}]}}
  - {says: one twice, manager: sw, status: {conditions: [{type: D, status: "True"}, {type: D, status: "True"}]}}
  - {says: one without type, manager: sw, status: {conditions: [{status: "True"}]}}
  - {says: one with an unknown field, manager: sw, status: {conditions: [{type: D, status: "True", frob: 1}]}}
  - {says: a negative number, manager: sw, status: {numberReady: -1}}
  do: PATCH {daemonsets}/x/status?fieldManager={manager}
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, status: "{status}"}
- name: the main resource, with a status
  do: PATCH {daemonsets}/x?fieldManager=sz
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, status: {numberReady: 9}}
- name: a status by merge patch
  do: PATCH {daemonsets}/x/status?fieldManager=st
  type: merge
  body: {spec: {minReadySeconds: 7}, status: {numberAvailable: 2}}
- name: the status of a DaemonSet that isn't there
  do: PATCH {daemonsets}/missing/status?fieldManager=m
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: missing}, status: {numberReady: 1}}
- name: the status by {says}
  for:
  - {says: another kind, body: {apiVersion: apps/v1, kind: Deployment, metadata: {name: x}}}
  - {says: another name, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: y}}}
  - {says: managedFields, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x, managedFields: []}}}
  do: PATCH {daemonsets}/x/status?fieldManager=m
  type: apply
  body: "{body}"
