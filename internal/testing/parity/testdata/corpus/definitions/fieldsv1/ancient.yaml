shows: beyond ten updating managers, the oldest are merged into ancient-changes
rows: [definition.fieldsv1]
report: 38
steps:
- name: create
  do: POST {daemonsets}?fieldManager=a0
  body: {base: daemonset}
- name: labels that they have
  do: PATCH {daemonsets}/x?fieldManager=z00
  type: merge
  body:
    metadata:
      labels: {app: x, l01: v, l02: v, l03: v, l04: v, l05: v, l06: v, l07: v, l08: v, l09: v, l10: v, l11: v, l12: v, l13: v, l14: v}
- name: eleven managers of long ago in one patch
  do: PATCH {daemonsets}/x?fieldManager=z01
  type: merge
  body:
    metadata:
      managedFields:
      - {manager: up01, operation: Update, apiVersion: apps/v1, time: "2021-01-01T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l01": {}}}}}
      - {manager: up02, operation: Update, apiVersion: apps/v1, time: "2021-01-02T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l02": {}}}}}
      - {manager: up03, operation: Update, apiVersion: apps/v1, time: "2021-01-03T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l03": {}}}}}
      - {manager: up04, operation: Update, apiVersion: apps/v1, time: "2021-01-04T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l04": {}}}}}
      - {manager: up05, operation: Update, apiVersion: apps/v1, time: "2021-01-05T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l05": {}}}}}
      - {manager: up06, operation: Update, apiVersion: apps/v1, time: "2021-01-06T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l06": {}}}}}
      - {manager: up07, operation: Update, apiVersion: apps/v1, time: "2021-01-07T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l07": {}}}}}
      - {manager: up08, operation: Update, apiVersion: apps/v1, time: "2021-01-08T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l08": {}}}}}
      - {manager: up09, operation: Update, apiVersion: apps/v1, time: "2021-01-09T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l09": {}}}}}
      - {manager: up10, operation: Update, apiVersion: apps/v1, time: "2021-01-10T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l10": {}}}}}
      - {manager: up11, operation: Update, apiVersion: apps/v1, time: "2021-01-11T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l11": {}}}}}
      - {manager: ap, operation: Apply, apiVersion: apps/v1, time: "2020-01-01T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l01": {}}}}}
- name: one more, {manager}
  for: {manager: [z02, z03, z04]}
  do: PATCH {daemonsets}/x?fieldManager={manager}
  type: merge
  body: {metadata: {labels: {"by-{manager}": "yes"}}}
- name: managers of a version that is not served are dropped
  do: PATCH {daemonsets}/x?fieldManager=z05
  type: merge
  body:
    metadata:
      managedFields:
      - {manager: up01, operation: Update, apiVersion: apps/v1beta2, time: "2021-01-01T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l01": {}}}}}
      - {manager: up02, operation: Update, apiVersion: apps/v1, time: "2021-01-02T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l02": {}}}}}
      - {manager: up03, operation: Update, apiVersion: apps/v1beta2, time: "2021-01-03T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l03": {}}}}}
      - {manager: up04, operation: Update, apiVersion: apps/v1, time: "2021-01-04T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l04": {}}}}}
      - {manager: up05, operation: Update, apiVersion: apps/v1beta2, time: "2021-01-05T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l05": {}}}}}
      - {manager: up06, operation: Update, apiVersion: apps/v1, time: "2021-01-06T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l06": {}}}}}
      - {manager: up07, operation: Update, apiVersion: apps/v1beta2, time: "2021-01-07T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l07": {}}}}}
      - {manager: up08, operation: Update, apiVersion: apps/v1, time: "2021-01-08T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l08": {}}}}}
      - {manager: up09, operation: Update, apiVersion: apps/v1beta2, time: "2021-01-09T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l09": {}}}}}
      - {manager: up10, operation: Update, apiVersion: apps/v1, time: "2021-01-10T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l10": {}}}}}
      - {manager: up11, operation: Update, apiVersion: apps/v1beta2, time: "2021-01-11T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l11": {}}}}}
      - {manager: ap, operation: Apply, apiVersion: apps/v1, time: "2020-01-01T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:labels": {"f:l01": {}}}}}
- name: the status has a manager of its own beside them
  do: PATCH {daemonsets}/x/status?fieldManager=z06
  type: merge
  body: {status: {numberReady: 1}}
- name: an apply beside them
  do: PATCH {daemonsets}/x?fieldManager=z07
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x, labels: {l01: v}}}
