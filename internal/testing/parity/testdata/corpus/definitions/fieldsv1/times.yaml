shows: an entry's time changes only when its fields do, and a no-op write leaves the object unchanged
rows: [definition.fieldsv1]
steps:
- name: create
  do: POST {daemonsets}?fieldManager=a
  body: {base: daemonset}
- name: an entry of long ago
  do: PATCH {daemonsets}/x?fieldManager=b
  type: merge
  save: {x: ""}
  body: {metadata: {managedFields: [{manager: b, operation: Update, apiVersion: apps/v1, time: "2021-01-01T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:minReadySeconds": {}}}}, {manager: c, operation: Apply, apiVersion: apps/v1, time: "2021-01-01T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:revisionHistoryLimit": {}}}}]}}
- name: "{says}"
  for:
  - {says: b changes another value of its field, manager: b, type: merge, body: {spec: {minReadySeconds: 7}}}
  - {says: b says the same, manager: b, type: merge, body: {spec: {minReadySeconds: 7}}}
  - {says: c applies the same, manager: c, type: apply, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {revisionHistoryLimit: 10}}}
  - {says: c applies another value, manager: c, type: apply, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {revisionHistoryLimit: 11}}}
  - {says: c applies one field more, manager: c, type: apply, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {revisionHistoryLimit: 11, updateStrategy: {type: RollingUpdate}}}}
  - {says: d says what is there, manager: d, type: merge, body: {spec: {minReadySeconds: 7}}}
  - {says: d applies what is there, manager: d, type: apply, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {minReadySeconds: 7}}}
  do: PATCH {daemonsets}/x?fieldManager={manager}
  type: "{type}"
  body: "{body}"
- name: an old object put back
  do: PUT {daemonsets}/x?fieldManager=e
  body: {base: "{x}", remove: [/metadata/resourceVersion]}
