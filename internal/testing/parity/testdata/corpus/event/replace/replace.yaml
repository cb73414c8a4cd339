shows: the core group can update any Event field, and events.k8s.io only the series
rows: [event.replace, event.create, event.rules, event.newrules]
steps:
- name: a PUT creates, {at}
  for: [{at: "{events}", base: event, name: old}, {at: "{new-events}", base: new-event, name: new}]
  do: PUT {at}/{name}
  body: {base: "{base}", set: {/metadata/name: "{name}"}}
- name: "a PUT doesn't create {says}, {at}"
  for:
    of: [{at: "{events}", base: event}, {at: "{new-events}", base: new-event}]
    what:
    - {says: with a version, set: /metadata/resourceVersion, value: "1"}
    - {says: with a uid, set: /metadata/uid, value: u}
    - {says: without a name, set: /metadata/name, value: null}
    - {says: with another name, set: /metadata/name, value: other}
    - {says: with a wrong reason, set: /reason, value: 1}
    - {says: "really, in a dry run", set: /reason, value: r}
  do: PUT {at}/{case}?dryRun=All
  body: {base: "{base}", set: {/metadata/name: "{case}", "{set}": "{value}"}}
- name: the core group replaces {name}, {says}
  for:
    name: [old, new]
    what:
    - {says: with the same, set: /metadata/labels, value: null}
    - {says: another reason, set: /reason, value: Other}
    - {says: another object, set: /involvedObject/name, value: y}
    - {says: an object of another namespace, set: /involvedObject/namespace, value: other}
    - {says: another count, set: /count, value: 4}
    - {says: a time, set: /eventTime, value: "1700-01-02T03:04:05.678901Z"}
    - {says: an old version, set: /metadata/resourceVersion, value: "1"}
    - {says: another uid, set: /metadata/uid, value: u}
    - {says: a finalizer without a domain, set: /metadata/finalizers, value: [f]}
    - {says: a wrong label, set: /metadata/labels, value: {-a: b}}
  do: PUT {events}/{name}
  body: {base: event, set: {/metadata/name: "{name}", "{set}": "{value}"}}
- name: the Events as they are for events.k8s.io
  do: GET {new-events}
- name: a new one again
  do: PUT {new-events}/two
  save: {stored: ""}
  body: {base: new-event, set: {/metadata/name: two, /related: {kind: Pod, name: p}}}
- name: events.k8s.io replaces, {says}
  for:
  - {says: the same, set: /metadata/labels, value: null}
  - {says: a label, set: /metadata/labels, value: {a: b}}
  - {says: a wrong label, set: /metadata/labels, value: {-a: b}}
  - {says: a finalizer without a domain, set: /metadata/finalizers, value: [f]}
  - {says: a series, set: /series, value: {count: 2, lastObservedTime: "1700-01-02T03:04:06.000001Z"}}
  - {says: a series of one, set: /series, value: {count: 1, lastObservedTime: "1700-01-02T03:04:06.000001Z"}}
  - {says: an empty series, set: /series, value: {}}
  - {says: no series, set: /series, value: null}
  - {says: another object, set: /regarding/name, value: y}
  - {says: an object of no namespace, set: /regarding/namespace, value: ""}
  - {says: an object with all of its fields, set: /regarding, value: {kind: Pod, namespace: a, name: b, uid: c, apiVersion: d, resourceVersion: e, fieldPath: f}}
  - {says: another reason, set: /reason, value: Other}
  - {says: no reason, set: /reason, value: ""}
  - {says: another note, set: /note, value: Other}
  - {says: a source, set: /deprecatedSource, value: {component: a, host: b}}
  - {says: a first time, set: /deprecatedFirstTimestamp, value: "2026-01-02T03:04:05Z"}
  - {says: a last time, set: /deprecatedLastTimestamp, value: "2026-01-02T03:04:05Z"}
  - {says: a count, set: /deprecatedCount, value: 7}
  - {says: another type, set: /type, value: Warning}
  - {says: a type that is none, set: /type, value: Frob}
  - {says: another time, set: /eventTime, value: "1700-01-02T03:04:05.678902Z"}
  - {says: the time in nanoseconds, set: /eventTime, value: "1700-01-02T03:04:05.678901234Z"}
  - {says: the time in another zone, set: /eventTime, value: "1700-01-02T05:04:05.678901+02:00"}
  - {says: no time, set: /eventTime, value: null}
  - {says: another action, set: /action, value: Stop}
  - {says: another related object, set: /related, value: {kind: Pod, name: q}}
  - {says: no related object, set: /related, value: null}
  - {says: another controller, set: /reportingController, value: example.com/other}
  - {says: another instance, set: /reportingInstance, value: other}
  - {says: an old version, set: /metadata/resourceVersion, value: "1"}
  do: PUT {new-events}/two
  body: {base: new-event, set: {/metadata/name: two, /related: {kind: Pod, name: p}, "{set}": "{value}"}}
- name: all at once
  do: PUT {new-events}/two
  body: {apiVersion: events.k8s.io/v1, kind: Event, metadata: {name: two}, series: {}, deprecatedCount: 1, deprecatedSource: {host: h}}
- name: one of the core group
  do: POST {events}
  body: {base: event, set: {/metadata/name: third}}
- name: as events.k8s.io has it
  do: GET {new-events}/third
  save: {third: ""}
- name: events.k8s.io replaces one of the core group, {says}
  for:
  - {says: as it is, set: /metadata/labels, value: null}
  - {says: with a label, set: /metadata/labels, value: {a: b}}
  - {says: with a series, set: /series, value: {count: 2, lastObservedTime: "1700-01-02T03:04:06.000001Z"}}
  - {says: with another count, set: /deprecatedCount, value: 5}
  - {says: with a time, set: /eventTime, value: "1700-01-02T03:04:05.678901Z"}
  do: PUT {new-events}/third
  body: {base: "{third}", remove: [/metadata/resourceVersion], set: {"{set}": "{value}"}}
- name: without rights, {at}
  for: {at: ["{events}", "{new-events}"]}
  do: PUT {at}/third
  as: bob
  body: {base: "{third}"}
