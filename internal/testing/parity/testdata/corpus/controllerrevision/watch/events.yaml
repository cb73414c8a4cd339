shows: watching ControllerRevisions with the watch parameter and the legacy paths
rows: [controllerrevision]
steps:
- name: list
  do: GET {revisions}
  save: {rv: /metadata/resourceVersion}
- watch: all
  name: watch
  do: GET {revisions}?watch=true&resourceVersion={rv}
- watch: path
  name: watch by the old path
  do: GET /apis/apps/v1/watch/namespaces/{ns}/controllerrevisions?resourceVersion={rv}
- watch: path-one
  name: watch of one by the old path
  do: GET /apis/apps/v1/watch/namespaces/{ns}/controllerrevisions/x?resourceVersion={rv}
- watch: table
  name: watch of a table
  accept: table
  do: GET {revisions}?watch=true&resourceVersion={rv}&labelSelector=app%3Dx
- watch: proto
  name: watch in protobuf
  accept: "application/vnd.kubernetes.protobuf;stream=watch"
  do: GET {revisions}?watch=true&resourceVersion={rv}
- name: create
  do: POST {revisions}
  body: {base: controllerrevision}
- name: create another
  do: POST {revisions}
  body: {base: controllerrevision, set: {/metadata/name: y, /metadata/labels: null}}
- name: change
  do: PATCH {revisions}/x
  type: merge
  body: {revision: 2}
- name: delete
  do: DELETE {revisions}/x
- {name: events, events: all, count: 4}
- {name: events by the old path, events: path, count: 4}
- {name: events of one by the old path, events: path-one, count: 3}
- {name: events of the table, events: table, count: 3}
- {name: events in protobuf, events: proto, count: 4}
- name: initial events
  do: GET {revisions}?watch=true&timeoutSeconds=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true
- name: from version 0
  do: GET {revisions}?watch=true&timeoutSeconds=1&resourceVersion=0
- name: one that isn't there
  do: GET /apis/apps/v1/watch/namespaces/{ns}/controllerrevisions/nope?timeoutSeconds=1
