shows: the phase must match the deletion state, and conditions can be set freely
rows: [namespace.status]
steps:
- name: create
  do: POST {namespaces}
  save: {stored: ""}
  body: {base: namespace}
- name: status with {says}
  for: &status
  - {says: the phase Terminating, at: /status/phase, value: Terminating}
  - {says: an unknown phase, at: /status/phase, value: Frob}
  - {says: no phase, at: /status/phase, value: ""}
  - {says: a condition, at: /status/conditions, value: [{type: NamespaceContentRemaining, status: "True", lastTransitionTime: "2020-01-01T00:00:00Z", reason: r, message: m}]}
  - {says: a condition without a time, at: /status/conditions, value: [{type: NamespaceContentRemaining, status: "False"}]}
  - {says: labels, at: /metadata/labels, value: {a: b}}
  - {says: finalizers, at: /spec/finalizers, value: []}
  - {says: an old version, at: /metadata/resourceVersion, value: "1"}
  do: PUT {namespaces}/{id}/status
  body: {base: "{stored}", remove: [/metadata/resourceVersion], set: {"{at}": "{value}"}}
- name: status without one
  do: PUT {namespaces}/{id}/status
  body: {base: namespace}
- name: a patch of status, {type}
  for: {type: [merge, strategic]}
  do: PATCH {namespaces}/{id}/status
  type: "{type}"
  body: {metadata: {annotations: {n: "{type}"}}, spec: {finalizers: []}, status: {conditions: [{type: "{type}", status: "True", lastTransitionTime: "2020-01-01T00:00:00Z"}]}}
- name: apply of status
  do: PATCH {namespaces}/{id}/status?fieldManager=m
  type: apply
  body: {base: namespace, set: {/status/conditions: [{type: applied, status: "True", lastTransitionTime: "2020-01-01T00:00:00Z"}]}}
- name: it goes
  do: DELETE {namespaces}/{id}
- name: status while it goes, with {says}
  for: *status
  do: PUT {namespaces}/{id}/status
  body: {base: "{stored}", remove: [/metadata/resourceVersion], set: {"{at}": "{value}"}}
- name: status while it goes, Active
  do: PATCH {namespaces}/{id}/status
  type: merge
  body: {status: {phase: Active}}
- name: status of one that isn't there
  do: PUT {namespaces}/{id}-none/status
  body: {base: namespace, set: {/metadata/name: "{id}-none"}}
