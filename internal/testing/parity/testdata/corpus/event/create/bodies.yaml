shows: bodies in every encoding, and bodies of the other Event group or another version
rows: [event.create, event.groups, content.in]
steps:
- name: "{group} as {type}"
  for:
    of: [{group: core, at: "{events}", base: event}, {group: events.k8s.io, at: "{new-events}", base: new-event}]
    type: [json, yaml, protobuf, cbor]
  do: POST {at}
  type: "{type}"
  body: {base: "{base}", set: {/metadata/name: "{case}"}}
- name: "{group}: {says}"
  for:
    of: [{group: core, at: "{events}", base: event}, {group: events.k8s.io, at: "{new-events}", base: new-event}]
    case:
    - {says: of another kind, set: /kind, value: Frob}
    - {says: of the kind of its list, set: /kind, value: EventList}
    - {says: of the core group, set: /apiVersion, value: v1}
    - {says: of events.k8s.io, set: /apiVersion, value: events.k8s.io/v1}
    - {says: of events.k8s.io/v1beta1, set: /apiVersion, value: events.k8s.io/v1beta1}
    - {says: of the internal version of the core group, set: /apiVersion, value: __internal}
    - {says: of the internal version of events.k8s.io, set: /apiVersion, value: events.k8s.io/__internal}
    - {says: of a version that never was, set: /apiVersion, value: events.k8s.io/v2}
    - {says: an unknown field, set: /frob, value: 1}
    - {says: an unknown field of its source, set: /source/frob, value: 1}
    - {says: a count that is a text, set: /count, value: three}
    - {says: an old count that is a text, set: /deprecatedCount, value: three}
    - {says: a time that is none, set: /eventTime, value: soon}
    - {says: a time that is a number, set: /eventTime, value: 1}
    - {says: a series that is a list, set: /series, value: []}
    - {says: a type that is a number, set: /type, value: 1}
  do: POST {at}?dryRun=All
  body: {base: "{base}", set: {/metadata/name: x, "{set}": "{value}"}}
- name: "{group}: without a version and a kind"
  for: [{group: core, at: "{events}", base: event}, {group: events.k8s.io, at: "{new-events}", base: new-event}]
  do: POST {at}?dryRun=All
  body: {base: "{base}", remove: [/apiVersion, /kind], set: {/metadata/name: x}}
- name: "{group}: unknown fields, {validation}"
  for:
    of: [{group: core, at: "{events}", base: event, set: /regarding}, {group: events.k8s.io, at: "{new-events}", base: new-event, set: /involvedObject}]
    validation: [Strict, Warn, Ignore]
  do: POST {at}?dryRun=All&fieldValidation={validation}
  body: {base: "{base}", set: {/metadata/name: x, "{set}": {name: x}}}
- name: "{group}: a field twice, {validation}"
  for:
    of: [{group: core, at: "{events}", v: v1, about: involvedObject}, {group: events.k8s.io, at: "{new-events}", v: events.k8s.io/v1, about: regarding}]
    validation: [Strict, Warn]
  do: POST {at}?dryRun=All&fieldValidation={validation}
  raw: '{"apiVersion":"{v}","kind":"Event","metadata":{"name":"x"},"reason":"a","reason":"b","{about}":{"namespace":"{ns}"}}'
- name: "{group}: the body of the other group in protobuf"
  for: [{group: core, at: "{events}", base: new-event}, {group: events.k8s.io, at: "{new-events}", base: event}]
  do: POST {at}?dryRun=All
  type: protobuf
  body: {base: "{base}", set: {/metadata/name: x}}
- name: "{group}: the internal version, {says}"
  for:
    of: [{group: core, at: "{events}", base: event, v: __internal}, {group: events.k8s.io, at: "{new-events}", base: new-event, v: events.k8s.io/__internal}]
    what:
    - {says: with a name, body: {name: e, namespace: "{ns}", labels: {a: b}}}
    - {says: with all that it has, body: {name: e, namespace: "{ns}", InvolvedObject: {Kind: Pod, Namespace: "{ns}"}, Reason: r, Message: m, Count: 4, Type: Warning, EventTime: null}}
    - {says: with a field of the version, body: {name: e, namespace: "{ns}", message: m, note: n}}
    - {says: with a wrong type, body: {name: e, Count: x}}
  do: PATCH {at}/{base}
  type: merge
  body: {base: "{body}", set: {/apiVersion: "{v}", /name: "{base}"}}
