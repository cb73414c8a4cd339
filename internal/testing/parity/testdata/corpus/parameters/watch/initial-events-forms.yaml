shows: initial events on every watch path and in every representation
rows: [parameter.watch]
report: 2
steps:
- name: create {name}
  for: {name: [a, b]}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{name}", /metadata/labels: {name: "{name}"}}}
- for:
  - {says: by name, path: "{daemonsets}?watch=1", q: "&fieldSelector=metadata.name%3Db"}
  - {says: by label, path: "{daemonsets}?watch=1", q: "&labelSelector=name%3Da"}
  steps:
  - name: initial events of one, {says}
    watch: w
    do: GET {path}&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true{q}
  - name: initial events of one, {says}, the object and the end
    events: w
    count: 2
  - close: w
- for:
  - {says: in all namespaces, path: "{all-daemonsets}?watch=1", q: "&fieldSelector=metadata.namespace%3D{ns}"}
  steps:
  - name: initial events {says}
    watch: w
    do: GET {path}&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true{q}
  - name: initial events {says}, the objects and the end
    events: w
    count: 3
  - close: w
- name: no initial events {says}
  for:
  - {says: by the old path, path: "/apis/apps/v1/watch/namespaces/{ns}/daemonsets"}
  - {says: of one by the old path, path: "/apis/apps/v1/watch/namespaces/{ns}/daemonsets/a"}
  - {says: of CSRs by the old path, path: /apis/certificates.k8s.io/v1/watch/certificatesigningrequests}
  do: GET {path}?sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true&timeoutSeconds=1
- name: initial events of revisions
  watch: r
  do: GET {revisions}?watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true
- name: the end of no revisions
  events: r
  count: 1
- for: {as: [partial, "application/json;stream=watch"]}
  steps:
  - name: initial events as {as}
    watch: w
    accept: "{as}"
    do: GET {daemonsets}?watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true
  - name: initial events as {as}, the objects and the end
    events: w
    count: 3
  - close: w
- name: initial events as a table
  watch: t
  accept: table
  do: GET {daemonsets}?watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true
- name: the objects and the end as a table
  events: t
  count: 3
- name: initial events in protobuf
  watch: p
  accept: application/vnd.kubernetes.protobuf;stream=watch
  do: GET {daemonsets}?watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true
- name: the objects and the end in protobuf
  events: p
  count: 3
