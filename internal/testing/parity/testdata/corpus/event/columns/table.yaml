shows: Events from old and new clients have the same Table columns
rows: [event.columns, content.table]
steps:
- name: create {says}
  for:
  - {says: as it is, at: /reason, value: Started}
  - {says: without a count, at: /count, value: 0}
  - {says: without a last time, at: /lastTimestamp, value: null}
  - {says: without a first time, at: /firstTimestamp, value: null}
  - {says: of tomorrow, at: /lastTimestamp, value: "2222-01-01T00:00:00Z"}
  - {says: first seen tomorrow, at: /firstTimestamp, value: "2222-01-01T00:00:00Z"}
  - {says: with a series, at: /series, value: {count: 9, lastObservedTime: "2222-01-01T00:00:00.000000Z"}}
  - {says: with an empty series, at: /series, value: {}}
  - {says: without a source, at: /source, value: {}}
  - {says: with a component alone, at: /source, value: {component: c}}
  - {says: with a host alone, at: /source, value: {host: h}}
  - {says: with a message of blanks and lines, at: /message, value: " a\n b \n"}
  - {says: about a kind, at: /involvedObject/name, value: ""}
  - {says: about a name, at: /involvedObject/kind, value: ""}
  - {says: about a part, at: /involvedObject/fieldPath, value: "spec.containers{1}"}
  do: POST {events}
  body: {base: event, set: {/metadata/name: "{case}", "{at}": "{value}"}}
  only: [/kind, /metadata/name]
- name: "create a new one, {says}"
  for:
  - {says: as it is, at: /series, value: null}
  - {says: with a series, at: /series, value: {count: 2, lastObservedTime: "2222-01-02T03:04:06.000001Z"}}
  do: POST {new-events}
  body: {base: new-event, set: {/metadata/name: "new-{case}", "{at}": "{value}"}}
  only: [/kind, /metadata/name]
- name: one with a controller and a time alone
  do: POST {events}
  body: {apiVersion: v1, kind: Event, metadata: {name: mixed}, involvedObject: {namespace: "{ns}"}, reportingComponent: example.com/a, reportingInstance: i, source: {component: c}, lastTimestamp: "2222-01-01T00:00:00Z"}
- name: "{at} as a table, {q}"
  for:
    at: ["{events}", "{new-events}"]
    q: [includeObject=None, includeObject=Object, limit=1, fieldSelector=type%3DFrob]
  do: GET {at}?{q}
  accept: table
