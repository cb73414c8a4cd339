shows: a watch reports a namespace's creation, update and deletion
rows: [namespace.watch]
steps:
- name: the version to begin with
  do: POST {namespaces}
  save: {rv: /metadata/resourceVersion}
  body: {base: namespace, set: {/metadata/name: "{id}-first"}}
- watch: all
  name: watch of a label
  do: GET {namespaces}?watch=true&resourceVersion={rv}&labelSelector=id%3D{id}
- watch: active
  name: watch of a phase
  do: GET {namespaces}?watch=true&resourceVersion={rv}&labelSelector=id%3D{id}&fieldSelector=status.phase%3DActive
- watch: path
  name: watch by the old path
  do: GET /api/v1/watch/namespaces?resourceVersion={rv}&labelSelector=id%3D{id}
- watch: path-one
  name: watch of one by the old path
  do: GET /api/v1/watch/namespaces/{id}?resourceVersion={rv}
- watch: table
  name: watch of a table
  accept: table
  do: GET {namespaces}?watch=true&resourceVersion={rv}&labelSelector=id%3D{id}
- watch: proto
  name: watch in protobuf
  accept: "application/vnd.kubernetes.protobuf;stream=watch"
  do: GET {namespaces}?watch=true&resourceVersion={rv}&labelSelector=id%3D{id}
- name: create
  do: POST {namespaces}
  body: {base: namespace, set: {/metadata/labels: {id: "{id}"}}}
- name: change
  do: PATCH {namespaces}/{id}
  type: merge
  body: {metadata: {annotations: {a: b}}}
- name: delete
  do: DELETE {namespaces}/{id}
- name: finalize
  do: PUT {namespaces}/{id}/finalize
  body: {base: namespace, set: {/metadata/labels: {id: "{id}"}}}
- {name: events of the label, events: all, count: 4}
- {name: events of the phase, events: active, count: 3}
- {name: events by the old path, events: path, count: 4}
- {name: events of one by the old path, events: path-one, count: 4}
- {name: events of the table, events: table, count: 4}
- {name: events in protobuf, events: proto, count: 4}
- watch: initial
  name: watch with initial events
  do: GET {namespaces}?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true&fieldSelector=metadata.name%3D{id}-first
- {name: the namespace and the end, events: initial, count: 2}
- name: "{says}"
  for:
  - {says: the old path with a name in the field selector, path: "/api/v1/watch/namespaces?fieldSelector=name%3D{id}-first&"}
  - {says: the old path of a name with another one in the field selector, path: "/api/v1/watch/namespaces/{id}?fieldSelector=metadata.name%3D{id}-first&"}
  - {says: a name in the field selector, path: "{namespaces}?watch=true&fieldSelector=name%3D{id}-first&"}
  do: GET {path}resourceVersion=0&timeoutSeconds=1
