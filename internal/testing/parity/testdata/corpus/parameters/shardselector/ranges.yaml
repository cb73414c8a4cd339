shows: a shard holds the objects whose field hashes into a range
rows: [parameter.shardselector]
steps:
- name: create {name}
  for: {name: [a, b]}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{name}", /metadata/labels: {id: "{id}"}}}
- name: a CSR
  do: POST {csrs}
  body: {base: csr, set: {/metadata/labels: {id: "{id}"}}}
- name: list {what}, {says}
  for:
    of:
    - {what: DaemonSets, path: "{daemonsets}?"}
    - {what: DaemonSets of all namespaces, path: "{all-daemonsets}?labelSelector=id%3D{id}&"}
    - {what: CSRs, path: "{csrs}?labelSelector=id%3D{id}&"}
    how:
    - {says: all of them by uid, s: "shardRange(object.metadata.uid,'0x0000000000000000','0x10000000000000000')"}
    - {says: all of them in two ranges, s: "shardRange(object.metadata.uid, '0x0000000000000000', '0x8000000000000000') || shardRange(object.metadata.uid, '0x8000000000000000', '0x10000000000000000')"}
    - {says: the first half by namespace, s: "shardRange(object.metadata.namespace,'0x0000000000000000','0x8000000000000000')"}
    - {says: the second half by namespace, s: "shardRange(object.metadata.namespace,'0x8000000000000000','0x10000000000000000')"}
    - {says: one hash by uid, s: "shardRange(object.metadata.uid,'0x0000000000000000','0x0000000000000001')"}
  do: GET {path}
  query: {shardSelector: "{s}"}
- name: list, {says}
  for:
  - {says: with a limit, q: limit=1}
  - {says: from version 0, q: resourceVersion=0}
  - {says: with a name, q: fieldSelector=metadata.name%3Da}
  - {says: with a label that isn't there, q: labelSelector=none}
  do: GET {daemonsets}?{q}
  query: {shardSelector: "shardRange(object.metadata.uid,'0x0000000000000000','0x10000000000000000')"}
- name: the first of a shard
  do: GET {daemonsets}?limit=1
  save: {next: /metadata/continue}
  query: {shardSelector: "shardRange(object.metadata.uid,'0x0000000000000000','0x10000000000000000')"}
- name: the next of a shard
  do: GET {daemonsets}?limit=1
  query: {continue: "{next}", shardSelector: "shardRange(object.metadata.uid,'0x0000000000000000','0x10000000000000000')"}
- name: the next without the shard
  do: GET {daemonsets}?limit=1
  query: {continue: "{next}"}
- name: a shard as {as}
  for: {as: [table, partial-list, protobuf, yaml]}
  do: GET {daemonsets}
  accept: "{as}"
  query: {shardSelector: "shardRange(object.metadata.uid,'0x0000000000000000','0x10000000000000000')"}
- name: watch DaemonSets, {says}
  for:
  - {says: all of them, s: "shardRange(object.metadata.uid,'0x0000000000000000','0x10000000000000000')"}
  - {says: none of them, s: "shardRange(object.metadata.uid,'0x0000000000000000','0x0000000000000001')"}
  do: GET {daemonsets}?watch=1&timeoutSeconds=1&resourceVersion=0
  query: {shardSelector: "{s}"}
- name: watch with initial events
  watch: initial
  do: GET {daemonsets}?watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true
  query: {shardSelector: "shardRange(object.metadata.uid,'0x0000000000000000','0x10000000000000000')"}
- {name: the objects and the end, events: initial, count: 3}
- close: initial
- watch: all
  name: a watch of the whole
  do: GET {daemonsets}?watch=1&resourceVersion=0
  query: {shardSelector: "shardRange(object.metadata.uid,'0x0000000000000000','0x10000000000000000')"}
- name: a change
  do: PATCH {daemonsets}/a
  type: merge
  body: {spec: {minReadySeconds: 1}}
- {name: what the watch saw, events: all, count: 3}
- name: read one
  do: GET {daemonsets}/a?shardSelector=frob
- name: delete none of them
  do: DELETE {daemonsets}
  query: {shardSelector: "shardRange(object.metadata.uid,'0x0000000000000000','0x0000000000000001')"}
- name: what is left
  do: GET {daemonsets}
  accept: partial-list
