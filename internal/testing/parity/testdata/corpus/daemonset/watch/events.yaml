shows: a watch reports additions, updates and deletions
rows: [daemonset.watch]
steps:
- name: list
  do: GET {daemonsets}
  save: {rv: /metadata/resourceVersion}
- watch: all
  name: watch
  do: GET {daemonsets}?watch=true&resourceVersion={rv}
- watch: one
  name: watch of one by field
  do: GET {daemonsets}?watch=true&resourceVersion={rv}&fieldSelector=metadata.name%3Dx
- watch: marked
  name: watch of a label
  do: GET {daemonsets}?watch=1&resourceVersion={rv}&labelSelector=mark%3Dyes
- watch: path
  name: watch by the old path
  do: GET /apis/apps/v1/watch/namespaces/{ns}/daemonsets?resourceVersion={rv}
- watch: path-one
  name: watch of one by the old path
  do: GET /apis/apps/v1/watch/namespaces/{ns}/daemonsets/x?resourceVersion={rv}
- watch: table
  name: watch of a table
  accept: table
  do: GET {daemonsets}?watch=true&resourceVersion={rv}
- watch: partial
  name: watch of metadata
  accept: partial
  do: GET {daemonsets}?watch=true&resourceVersion={rv}
- watch: proto
  name: watch in protobuf
  accept: "application/vnd.kubernetes.protobuf;stream=watch"
  do: GET {daemonsets}?watch=true&resourceVersion={rv}
- name: a watch in YAML
  accept: yaml
  do: GET {daemonsets}?watch=true&resourceVersion={rv}&timeoutSeconds=1
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: create another
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: y, /metadata/labels: {mark: "yes"}, /metadata/finalizers: [example.com/a]}}
- name: the mark is put on
  do: PATCH {daemonsets}/x
  type: merge
  body: {metadata: {labels: {mark: "yes"}}}
- name: no change
  do: PATCH {daemonsets}/x
  type: merge
  body: {metadata: {labels: {mark: "yes"}}}
- name: its status
  do: PATCH {daemonsets}/x/status
  type: merge
  body: {status: {numberReady: 2}}
- pause: 1100ms
- name: the mark is taken off
  do: PATCH {daemonsets}/x
  type: merge
  body: {metadata: {labels: {mark: null}}}
- name: delete
  do: DELETE {daemonsets}/x
- name: delete the other, which has a finalizer
  do: DELETE {daemonsets}/y
- name: the finalizer goes
  do: PATCH {daemonsets}/y
  type: merge
  body: {metadata: {finalizers: null}}
- {name: events of all, events: all, count: 8}
- {name: events of one, events: one, count: 5}
- {name: events of the label, events: marked, count: 6}
- {name: events by the old path, events: path, count: 8}
- {name: events of one by the old path, events: path-one, count: 5}
- {name: events of the table, events: table, count: 8}
- {name: events of metadata, events: partial, count: 8}
- {name: events in protobuf, events: proto, count: 8}
