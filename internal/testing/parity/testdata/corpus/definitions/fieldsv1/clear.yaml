shows: an empty managedFields list clears them, while null and unparsable values are ignored
rows: [definition.fieldsv1]
report: 37
steps:
- steps:
  - name: create before a {type} patch with {says}
    do: POST {daemonsets}?fieldManager=a
    accept: partial
    body: {base: daemonset, set: {/metadata/name: "{case}"}}
  - name: a {type} patch with {says}
    do: PATCH {daemonsets}/{case}?fieldManager=p
    type: "{type}"
    body: {metadata: {managedFields: "{managed}"}}
  - name: apply one label after the {type} patch with {says}
    do: PATCH {daemonsets}/{case}?fieldManager=q
    type: apply
    body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: "{case}", labels: {a: b}}}
  for:
    type: [merge, strategic]
    value:
    - {says: one empty entry, managed: [{}]}
    - {says: no entry, managed: []}
    - {says: "null", managed: null}
    - {says: two empty entries, managed: [{}, {}]}
- name: a JSON Patch with an entry of {says}
  for:
  - {says: an unknown operation, entry: {manager: m, operation: Frob, apiVersion: apps/v1, fieldsType: FieldsV1, fieldsV1: {"f:spec": {}}}}
  - {says: an unknown type of fields, entry: {manager: m, operation: Update, apiVersion: apps/v1, fieldsType: FieldsV2, fieldsV1: {"f:spec": {}}}}
  - {says: no type of fields, entry: {manager: m, operation: Update, apiVersion: apps/v1, fieldsV1: {"f:spec": {}}}}
  - {says: fields that are a word, entry: {manager: m, operation: Update, apiVersion: apps/v1, fieldsType: FieldsV1, fieldsV1: {"f:spec": "zz"}}}
  - {says: fields without a prefix, entry: {manager: m, operation: Update, apiVersion: apps/v1, fieldsType: FieldsV1, fieldsV1: {spec: {}}}}
  - {says: a key that is no JSON, entry: {manager: m, operation: Update, apiVersion: apps/v1, fieldsType: FieldsV1, fieldsV1: {"k:zz": {}}}}
  - {says: an index that is no number, entry: {manager: m, operation: Update, apiVersion: apps/v1, fieldsType: FieldsV1, fieldsV1: {"i:zz": {}}}}
  - {says: a version with two slashes, entry: {manager: m, operation: Update, apiVersion: a/b/c, fieldsType: FieldsV1, fieldsV1: {"f:spec": {}}}}
  - {says: no version, entry: {manager: m, operation: Update, fieldsType: FieldsV1, fieldsV1: {"f:spec": {}}}}
  - {says: a version that isn't served, entry: {manager: m, operation: Update, apiVersion: apps/v1beta2, fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:minReadySeconds": {}}}}}
  - {says: a time that is a word, entry: {manager: m, operation: Update, apiVersion: apps/v1, time: soon, fieldsType: FieldsV1, fieldsV1: {"f:spec": {}}}}
  - {says: no fields, entry: {manager: m, operation: Update, apiVersion: apps/v1, fieldsType: FieldsV1}}
  - {says: a manager that is too long, entry: {manager: "{repeat:129:m}", operation: Update, apiVersion: apps/v1, fieldsType: FieldsV1, fieldsV1: {"f:spec": {}}}}
  - {says: a subresource nobody knows, entry: {manager: m, operation: Update, apiVersion: apps/v1, subresource: frob, fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:minReadySeconds": {}}}}}
  - {says: keys in another order, entry: {manager: m, operation: Apply, apiVersion: apps/v1, time: "2021-01-01T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:template": {"f:spec": {"f:containers": {"k:{\"name\":\"c\"}": {"f:name": {}, "f:image": {}, ".": {}}}}}, "f:minReadySeconds": {}}}}}
  - {says: values and an index, entry: {manager: m, operation: Update, apiVersion: apps/v1, time: "2021-01-01T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:finalizers": {"v:\"a.io/b\"": {}, "i:0": {}}}}}}
  do: PATCH {daemonsets}/c1?fieldManager=p
  type: json-patch
  body: [{op: add, path: /metadata/managedFields, value: ["{entry}"]}]
- name: managedFields that are {says}
  for:
  - {says: a word, value: x}
  - {says: a map, value: {}}
  - {says: a list of words, value: [x]}
  do: PATCH {daemonsets}/c1?fieldManager=p
  type: merge
  body: {metadata: {managedFields: "{value}"}}
- name: a replacement without managedFields
  do: PUT {daemonsets}/c2?fieldManager=r
  body: {base: daemonset, set: {/metadata/name: c2, /spec/minReadySeconds: 2}}
- name: a replacement that clears them
  do: PUT {daemonsets}/c3?fieldManager=r
  body: {base: daemonset, set: {/metadata/name: c3, /spec/minReadySeconds: 2, /metadata/managedFields: []}}
- name: a replacement that is its own
  do: PUT {daemonsets}/c4?fieldManager=r
  body: {base: daemonset, set: {/metadata/name: c4, /spec/minReadySeconds: 2, /metadata/managedFields: [{manager: other, operation: Update, apiVersion: apps/v1, time: "2021-01-01T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:revisionHistoryLimit": {}}}}]}}
- name: a creation with managedFields, {says}
  for:
  - {says: of another, managed: [{manager: other, operation: Update, apiVersion: apps/v1, time: "2021-01-01T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:revisionHistoryLimit": {}}}}]}
  - {says: one empty entry, managed: [{}]}
  - {says: none, managed: []}
  - {says: an unknown operation, managed: [{manager: other, operation: Frob, apiVersion: apps/v1, fieldsType: FieldsV1, fieldsV1: {"f:spec": {}}}]}
  do: POST {daemonsets}?fieldManager=m
  body: {base: daemonset, set: {/metadata/name: "new-{case}", /metadata/managedFields: "{managed}"}}
- name: the status does not clear them
  do: PATCH {daemonsets}/new-c1/status?fieldManager=p
  type: merge
  body: {metadata: {managedFields: [{}]}, status: {numberReady: 1}}
