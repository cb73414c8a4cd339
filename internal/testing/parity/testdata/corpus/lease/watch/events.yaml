shows: a watch reports a Lease being acquired and renewed
rows: [lease.watch, lease.columns]
steps:
- name: the version to begin with
  do: POST {leases}
  save: {rv: /metadata/resourceVersion}
  body: {base: lease, set: {/metadata/name: first}}
- {watch: all, name: watch, do: "GET {leases}?watch=true&resourceVersion={rv}"}
- {watch: path, name: watch of one by the old path, do: "GET /apis/coordination.k8s.io/v1/watch/namespaces/{ns}/leases/l?resourceVersion={rv}"}
- {watch: table, name: watch of a table, accept: table, do: "GET {leases}?watch=true&resourceVersion={rv}"}
- {watch: proto, name: watch in protobuf, accept: "application/vnd.kubernetes.protobuf;stream=watch", do: "GET {leases}?watch=true&resourceVersion={rv}"}
- name: take
  do: PUT {leases}/l
  save: {stored: ""}
  body: {base: lease}
- name: renew
  do: PUT {leases}/l
  body: {base: "{stored}", set: {/spec/renewTime: "2026-01-02T03:04:16.000000Z"}}
- name: release
  do: DELETE {leases}/l
- {name: events, events: all, count: 3}
- {name: events by the old path, events: path, count: 3}
- {name: events of the table, events: table, count: 3}
- {name: events in protobuf, events: proto, count: 3}
- watch: initial
  name: watch with initial events
  do: GET {leases}?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true
- {name: the Lease and the end, events: initial, count: 2}
