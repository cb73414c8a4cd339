shows: the core group validates an Event more strictly if it has an eventTime
rows: [event.create, event.rules]
steps:
- name: of the old kind, {says}
  for:
  - {says: as it is, at: /reason, value: Started}
  - {says: without a reason, at: /reason, value: ""}
  - {says: about another namespace, at: /involvedObject/namespace, value: other}
  - {says: about no namespace, at: /involvedObject/namespace, value: ""}
  - {says: about nothing, at: /involvedObject, value: {}}
  - {says: about null, at: /involvedObject, value: null}
  - {says: of a type that is none, at: /type, value: Frob}
  - {says: without a type, at: /type, value: null}
  - {says: with a series that is none, at: /series, value: {count: 0}}
  - {says: with a count below zero, at: /count, value: -1}
  - {says: with a long reason, at: /reason, value: "{repeat:200:r}"}
  - {says: with a long message, at: /message, value: "{repeat:2000:m}"}
  - {says: with a long action, at: /action, value: "{repeat:200:a}"}
  - {says: with a controller that is none, at: /reportingComponent, value: a b}
  - {says: with a finalizer without a domain, at: /metadata/finalizers, value: [f]}
  - {says: with a finalizer that is none, at: /metadata/finalizers, value: ["a b"]}
  - {says: with a label that is none, at: /metadata/labels, value: {-a: b}}
  - {says: with annotations that are wrong, at: /metadata/annotations, value: {-a: b}}
  - {says: with an owner that is none, at: /metadata/ownerReferences, value: [{}]}
  - {says: with a name in capitals, at: /metadata/name, value: A_b}
  - {says: with a name that has a slash, at: /metadata/name, value: a/b}
  - {says: with an empty name, at: /metadata/name, value: ""}
  - {says: with a long name, at: /metadata/name, value: "{repeat:300:n}"}
  do: POST {events}
  body: {base: event, set: {/metadata/name: "old-{case}", "{at}": "{value}"}}
- name: nothing but a name and what it is about
  do: POST {events}
  body: {apiVersion: v1, kind: Event, metadata: {name: least}, involvedObject: {namespace: "{ns}"}}
- name: with a generated name
  do: POST {events}
  body: {base: event, remove: [/metadata/name], set: {/metadata/generateName: "x."}}
- name: the same name again
  do: POST {events}
  body: {base: event, set: {/metadata/name: least}}
- name: of the new kind, {says}
  for: &new
  - {says: as it is, at: /reason, value: Started}
  - {says: about another namespace, at: /involvedObject/namespace, value: other}
  - {says: about no namespace, at: /involvedObject/namespace, value: ""}
  - {says: about nothing, at: /involvedObject, value: {}}
  - {says: without a reason, at: /reason, value: ""}
  - {says: with a long reason, at: /reason, value: "{repeat:129:r}"}
  - {says: with a reason as long as it may be, at: /reason, value: "{repeat:128:r}"}
  - {says: with a reason of 128 letters that has more bytes, at: /reason, value: "{repeat:128:é}"}
  - {says: without a message, at: /message, value: ""}
  - {says: with a long message, at: /message, value: "{repeat:1025:m}"}
  - {says: with a message as long as it may be, at: /message, value: "{repeat:1024:m}"}
  - {says: without an action, at: /action, value: ""}
  - {says: with a long action, at: /action, value: "{repeat:129:a}"}
  - {says: without a controller, at: /reportingComponent, value: ""}
  - {says: with a controller without a domain, at: /reportingComponent, value: robot}
  - {says: with a controller that is none, at: /reportingComponent, value: a b}
  - {says: with a controller of two slashes, at: /reportingComponent, value: a/b/c}
  - {says: with a controller of a domain that is none, at: /reportingComponent, value: A_/c}
  - {says: with a long controller, at: /reportingComponent, value: "{repeat:64:c}"}
  - {says: without an instance, at: /reportingInstance, value: ""}
  - {says: with a long instance, at: /reportingInstance, value: "{repeat:129:i}"}
  - {says: of a type that is none, at: /type, value: Frob}
  - {says: with a series that is none, at: /series, value: {count: 0}}
  - {says: with a related object, at: /related, value: {kind: Pod, namespace: other, name: p}}
  - {says: with a time that is zero, at: /eventTime, value: "0001-01-01T00:00:00Z"}
  - {says: with a time that is zero and has a fraction, at: /eventTime, value: "0001-01-01T00:00:00.000000Z"}
  - {says: with an empty time, at: /eventTime, value: ""}
  - {says: with a time in seconds, at: /eventTime, value: "2026-01-02T03:04:05Z"}
  - {says: with a time in milliseconds, at: /eventTime, value: "2026-01-02T03:04:05.678Z"}
  - {says: with a time in nanoseconds, at: /eventTime, value: "2026-01-02T03:04:05.123456789Z"}
  - {says: with a time of another zone, at: /eventTime, value: "2026-01-02T03:04:05.678901+02:00"}
  do: POST {events}
  body:
    base: event
    set:
      /metadata/name: "new-{case}"
      /eventTime: "1700-01-02T03:04:05.678901Z"
      /reportingComponent: example.com/robot
      /reportingInstance: robot-1
      /action: Start
      "{at}": "{value}"
- name: of the new kind, with nothing else
  do: POST {events}
  body: {apiVersion: v1, kind: Event, metadata: {name: time}, eventTime: "1700-01-02T03:04:05.678901Z"}
- name: a time that is zero, and nothing else
  do: POST {events}
  body: {apiVersion: v1, kind: Event, metadata: {name: zero}, eventTime: "0001-01-01T00:00:00.000000Z"}
- name: all mistakes at once
  do: POST {events}
  body:
    apiVersion: v1
    kind: Event
    metadata: {name: mistakes, finalizers: [f], labels: {-a: b}}
    eventTime: "1700-01-02T03:04:05.678901Z"
    reportingComponent: "a b/c d"
    reportingInstance: "{repeat:129:i}"
    action: "{repeat:129:i}"
    reason: "{repeat:129:i}"
    message: "{repeat:1025:i}"
    series: {}
    type: Frob
