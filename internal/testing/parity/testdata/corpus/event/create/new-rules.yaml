shows: events.k8s.io requires all mandatory fields and rejects the deprecated ones
rows: [event.create, event.newrules]
steps:
- name: create, {says}
  for:
  - {says: as it is, at: /reason, value: Started}
  - {says: about another namespace, at: /regarding/namespace, value: other}
  - {says: about no namespace, at: /regarding/namespace, value: ""}
  - {says: about nothing, at: /regarding, value: {}}
  - {says: without a reason, at: /reason, value: ""}
  - {says: with a long reason, at: /reason, value: "{repeat:129:r}"}
  - {says: without a note, at: /note, value: ""}
  - {says: with a long note, at: /note, value: "{repeat:1025:m}"}
  - {says: without an action, at: /action, value: ""}
  - {says: with a long action, at: /action, value: "{repeat:129:a}"}
  - {says: without a controller, at: /reportingController, value: ""}
  - {says: with a controller that is none, at: /reportingController, value: a b}
  - {says: without an instance, at: /reportingInstance, value: ""}
  - {says: with a long instance, at: /reportingInstance, value: "{repeat:129:i}"}
  - {says: without a type, at: /type, value: ""}
  - {says: of a type that is none, at: /type, value: Frob}
  - {says: of a type in small letters, at: /type, value: normal}
  - {says: of the other type, at: /type, value: Warning}
  - {says: without a time, at: /eventTime, value: null}
  - {says: with a time that is zero, at: /eventTime, value: "0001-01-01T00:00:00Z"}
  - {says: with a time that is zero and has a fraction, at: /eventTime, value: "0001-01-01T00:00:00.000000Z"}
  - {says: with a time in seconds, at: /eventTime, value: "2026-01-02T03:04:05Z"}
  - {says: with a series, at: /series, value: {count: 2, lastObservedTime: "1700-01-02T03:04:06.000001Z"}}
  - {says: with a series of one, at: /series, value: {count: 1, lastObservedTime: "1700-01-02T03:04:06.000001Z"}}
  - {says: with a series without a time, at: /series, value: {count: 2}}
  - {says: with a series whose time is zero, at: /series, value: {count: 2, lastObservedTime: "0001-01-01T00:00:00Z"}}
  - {says: with a series whose time is zero and has a fraction, at: /series, value: {count: 2, lastObservedTime: "0001-01-01T00:00:00.000000Z"}}
  - {says: with an empty series, at: /series, value: {}}
  - {says: with a related object, at: /related, value: {kind: Pod, namespace: other, name: p}}
  - {says: with the source of old clients, at: /deprecatedSource, value: {component: robot}}
  - {says: with an empty source, at: /deprecatedSource, value: {}}
  - {says: with a source that is a host, at: /deprecatedSource, value: {host: here}}
  - {says: with the first time of old clients, at: /deprecatedFirstTimestamp, value: "2026-01-02T03:04:05Z"}
  - {says: with a first time that is zero, at: /deprecatedFirstTimestamp, value: "0001-01-01T00:00:00Z"}
  - {says: with the last time of old clients, at: /deprecatedLastTimestamp, value: "2026-01-02T03:04:05Z"}
  - {says: with a last time that is zero, at: /deprecatedLastTimestamp, value: "0001-01-01T00:00:00Z"}
  - {says: with the count of old clients, at: /deprecatedCount, value: 1}
  - {says: with a finalizer without a domain, at: /metadata/finalizers, value: [f]}
  - {says: with a label that is none, at: /metadata/labels, value: {-a: b}}
  - {says: with a name in capitals, at: /metadata/name, value: A_b}
  - {says: with a name that has a slash, at: /metadata/name, value: a/b}
  - {says: with a long name, at: /metadata/name, value: "{repeat:254:n}"}
  - {says: with an empty name, at: /metadata/name, value: ""}
  - {says: with a field of the core group, at: /message, value: m}
  do: POST {new-events}
  body: {base: new-event, set: {/metadata/name: "{case}", "{at}": "{value}"}}
- name: with a generated name
  do: POST {new-events}
  body: {base: new-event, remove: [/metadata/name], set: {/metadata/generateName: "x."}}
- name: with a generated name that is none
  do: POST {new-events}
  body: {base: new-event, remove: [/metadata/name], set: {/metadata/generateName: "X_"}}
- name: nothing but a name
  do: POST {new-events}
  body: {apiVersion: events.k8s.io/v1, kind: Event, metadata: {name: least}}
- name: all mistakes at once
  do: POST {new-events}
  body:
    apiVersion: events.k8s.io/v1
    kind: Event
    metadata: {name: A_b, finalizers: [f], labels: {-a: b}}
    eventTime: "1700-01-02T03:04:05.678901Z"
    reportingController: "a b/c d"
    reportingInstance: "{repeat:129:i}"
    action: "{repeat:129:i}"
    reason: "{repeat:129:i}"
    note: "{repeat:1025:i}"
    series: {}
    type: Frob
    deprecatedSource: {host: h}
    deprecatedFirstTimestamp: "2026-01-02T03:04:05Z"
    deprecatedLastTimestamp: "2026-01-02T03:04:05Z"
    deprecatedCount: 1
