shows: every patch type through both groups
rows: [event.patch, event.groups, event.newrules, patch.merge, patch.strategic, patch.json]
steps:
- name: create {name}
  for: [{name: old, at: "{events}", base: event}, {name: new, at: "{new-events}", base: new-event}]
  do: POST {at}
  body: {base: "{base}", set: {/metadata/name: "{name}"}}
- name: "{name} by {group}, {type}, {says}"
  for:
    name: [old, new]
    type: [merge, strategic]
    of:
    - {group: core, at: "{events}", says: another message, body: {message: m2}}
    - {group: core, at: "{events}", says: a count, body: {count: 5, lastTimestamp: "1700-01-02T03:04:07Z"}}
    - {group: core, at: "{events}", says: a field of the other group, body: {note: n}}
    - {group: core, at: "{events}", says: another name, body: {metadata: {name: x}}}
    - {group: core, at: "{events}", says: another namespace of its object, body: {involvedObject: {namespace: other}}}
    - {group: core, at: "{events}", says: nothing, body: {}}
    - {group: events.k8s.io, at: "{new-events}", says: another note, body: {note: n2}}
    - {group: events.k8s.io, at: "{new-events}", says: a label, body: {metadata: {labels: {a: b}}}}
    - {group: events.k8s.io, at: "{new-events}", says: a series, body: {series: {count: 2, lastObservedTime: "1700-01-02T03:04:06.000001Z"}}}
    - {group: events.k8s.io, at: "{new-events}", says: one more, body: {series: {count: 3}}}
    - {group: events.k8s.io, at: "{new-events}", says: a count of null, body: {deprecatedCount: null}}
    - {group: events.k8s.io, at: "{new-events}", says: a series of a text, body: {series: x}}
  do: PATCH {at}/{name}
  type: "{type}"
  body: "{body}"
- name: JSON patch of {path} by {at}
  for:
  - {at: "{events}", path: /metadata/labels, value: {j: a}}
  - {at: "{events}", path: /message, value: j}
  - {at: "{events}", path: /nope/nope, value: j}
  - {at: "{new-events}", path: /series/count, value: 9}
  - {at: "{new-events}", path: /message, value: j}
  - {at: "{new-events}", path: /note, value: j}
  do: PATCH {at}/new
  type: json-patch
  body: [{op: add, path: "{path}", value: "{value}"}]
- name: a patch that says the version of the other group, {at}
  for: [{at: "{events}", v: events.k8s.io/v1}, {at: "{new-events}", v: v1}]
  do: PATCH {at}/new
  type: merge
  body: {apiVersion: "{v}", metadata: {labels: {v: other}}}
- name: a patch of one that isn't there, {type}, {at}
  for:
    at: ["{events}", "{new-events}"]
    type: [merge, strategic, json-patch]
  do: PATCH {at}/none
  type: "{type}"
  body: []
- name: a patch in protobuf
  do: PATCH {events}/new
  type: merge
  accept: protobuf
  body: {metadata: {labels: {p: b}}}
- name: a patch, not really
  do: PATCH {new-events}/new?dryRun=All
  type: merge
  body: {metadata: {labels: {dry: run}}}
- name: a patch without rights, {at}
  for: {at: ["{events}", "{new-events}"]}
  do: PATCH {at}/new
  as: bob
  type: merge
  body: {}
