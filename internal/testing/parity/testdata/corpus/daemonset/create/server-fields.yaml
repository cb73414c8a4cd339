shows: server-set fields are overwritten, dropped or rejected on create
rows: [daemonset.create, definition.meta]
report: 53
steps:
- name: sent {says}
  for:
  - {says: a resourceVersion, at: /metadata/resourceVersion, value: "5"}
  - {says: resourceVersion 0, at: /metadata/resourceVersion, value: "0"}
  - {says: an empty resourceVersion, at: /metadata/resourceVersion, value: ""}
  - {says: a resourceVersion that is no number, at: /metadata/resourceVersion, value: abc}
  - {says: a negative resourceVersion, at: /metadata/resourceVersion, value: "-1"}
  - {says: a resourceVersion of JSON type number, at: /metadata/resourceVersion, value: 5}
  - {says: a uid, at: /metadata/uid, value: 11111111-2222-3333-4444-555555555555}
  - {says: a creationTimestamp, at: /metadata/creationTimestamp, value: "2001-02-03T04:05:06Z"}
  - {says: a creationTimestamp that is no time, at: /metadata/creationTimestamp, value: yesterday}
  - {says: a deletionTimestamp, at: /metadata/deletionTimestamp, value: "2001-02-03T04:05:06Z"}
  - {says: a deletionGracePeriodSeconds, at: /metadata/deletionGracePeriodSeconds, value: 30}
  - {says: a selfLink, at: /metadata/selfLink, value: /x}
  - {says: a generation, at: /metadata/generation, value: 55}
  - {says: a negative generation, at: /metadata/generation, value: -1}
  - {says: a generation of JSON type string, at: /metadata/generation, value: "1"}
  - {says: a namespace that is the one of the path, at: /metadata/namespace, value: "{ns}"}
  - {says: an empty namespace, at: /metadata/namespace, value: ""}
  - {says: another namespace, at: /metadata/namespace, value: other}
  - {says: managedFields, at: /metadata/managedFields, value: [{manager: m, operation: Update, apiVersion: apps/v1, fieldsType: FieldsV1, fieldsV1: {"f:spec": {}}}]}
  - {says: managedFields without an operation, at: /metadata/managedFields, value: [{manager: m}]}
  - {says: a status, at: /status, value: {currentNumberScheduled: 1, numberMisscheduled: 2, desiredNumberScheduled: 3, numberReady: 4, collisionCount: 5, observedGeneration: 6}}
  - {says: a negative status, at: /status, value: {numberReady: -1}}
  - {says: a status of a wrong type, at: /status, value: ready}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{case}", "{at}": "{value}"}}
- name: to the path of an object
  do: POST {daemonsets}/new
  body: {base: daemonset, set: {/metadata/name: new}}
- name: to the path of a status
  do: POST {daemonsets}/c1/status
  body: {base: daemonset, set: {/metadata/name: new}}
