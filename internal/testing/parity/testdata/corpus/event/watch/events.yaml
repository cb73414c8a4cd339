shows: watches of both groups see writes made through either
rows: [event.watch, event.groups, event.columns]
steps:
- name: the version to begin with
  do: POST {events}
  save: {rv: /metadata/resourceVersion}
  body: {base: event, set: {/metadata/name: first}}
- {watch: old, name: watch of the core group, do: "GET {events}?watch=true&resourceVersion={rv}"}
- {watch: new, name: watch of events.k8s.io, do: "GET {new-events}?watch=true&resourceVersion={rv}"}
- {watch: path, name: watch by the old path, do: "GET /api/v1/watch/namespaces/{ns}/events?resourceVersion={rv}"}
- {watch: new-path, name: watch of one by the old path, do: "GET /apis/events.k8s.io/v1/watch/namespaces/{ns}/events/a?resourceVersion={rv}"}
- {watch: warnings, name: watch of warnings, do: "GET {new-events}?watch=true&resourceVersion={rv}&fieldSelector=type%3DWarning"}
- {watch: everywhere, name: watch of all namespaces, do: "GET {all-events}?watch=true&resourceVersion={rv}&fieldSelector=involvedObject.namespace%3D{ns}"}
- {watch: table, name: watch of a table, accept: table, do: "GET {new-events}?watch=true&resourceVersion={rv}"}
- {watch: partial, name: watch of metadata, accept: partial, do: "GET {new-events}?watch=true&resourceVersion={rv}"}
- {watch: proto, name: watch in protobuf, accept: "application/vnd.kubernetes.protobuf;stream=watch", do: "GET {new-events}?watch=true&resourceVersion={rv}"}
- name: create by the core group
  do: POST {events}
  body: {base: event, set: {/metadata/name: a}}
- name: change
  do: PATCH {events}/a
  type: merge
  body: {type: Warning}
- name: change back
  do: PATCH {events}/a
  type: merge
  body: {type: Normal}
- name: delete
  do: DELETE {new-events}/a
- name: create by events.k8s.io
  do: POST {new-events}
  body: {base: new-event, set: {/metadata/name: b}}
- {name: events of the core group, events: old, count: 5}
- {name: events of events.k8s.io, events: new, count: 5}
- {name: events by the old path, events: path, count: 5}
- {name: events of one by the old path, events: new-path, count: 4}
- {name: events of warnings, events: warnings, count: 2}
- {name: events of all namespaces, events: everywhere, count: 5}
- {name: events of the table, events: table, count: 5}
- {name: events of metadata, events: partial, count: 5}
- {name: events in protobuf, events: proto, count: 5}
