shows: lists are served from etcd for any resourceVersion, and are paginated if they have a limit
rows: [event.list, parameter.limit, parameter.resourceversion, parameter.shardselector]
steps:
- name: create {name}
  for: {name: [a, b, c, d]}
  do: POST {events}
  save: {rv: /metadata/resourceVersion}
  body: {base: event, set: {/metadata/name: "{name}"}}
- name: a change after it
  do: PATCH {events}/b
  type: merge
  save: {now: /metadata/resourceVersion}
  body: {count: 4}
- name: list {at}, {says}, {match}, {pages}
  for:
    at: ["{events}", "{new-events}"]
    version:
    - {says: no version, v: ""}
    - {says: version 0, v: resourceVersion=0}
    - {says: an old version, v: "resourceVersion={rv}"}
    how:
    - {match: no match, m: ""}
    - {match: exact, m: "&resourceVersionMatch=Exact"}
    - {match: not older, m: "&resourceVersionMatch=NotOlderThan"}
    - {match: unknown, m: "&resourceVersionMatch=Bogus"}
    limit:
    - {pages: whole, l: ""}
    - {pages: in pages, l: "&limit=2"}
  do: GET {at}?{v}{m}{l}
  accept: partial-list
- name: list, {says}
  for:
  - {says: version abc, q: resourceVersion=abc}
  - {says: a version to come, q: resourceVersion=99999999}
  - {says: a version to come exactly, q: resourceVersion=99999999&resourceVersionMatch=Exact}
  - {says: initial events, q: sendInitialEvents=true}
  - {says: a limit below zero, q: limit=-1}
  - {says: a limit of zero, q: limit=0}
  - {says: a limit and a name, q: limit=1&fieldSelector=metadata.name%3Dc}
  - {says: a limit and a reason, q: limit=1&fieldSelector=reason%3DStarted}
  - {says: a limit and a reason that none has, q: limit=1&fieldSelector=reason%3Dx}
  - {says: a token that is none, q: continue=abc}
  do: GET {events}?{q}
  accept: partial-list
- name: the first page
  do: GET {events}?limit=2
  save: {next: /metadata/continue}
- name: one more is there
  do: POST {events}
  body: {base: event, set: {/metadata/name: cc}}
- name: the next page by {at}
  for: {at: ["{events}", "{new-events}"]}
  do: GET {at}?limit=2
  accept: partial-list
  query: {continue: "{next}"}
- name: the next page with a version
  do: GET {events}?limit=2&resourceVersion={rv}
  query: {continue: "{next}"}
- name: the next page of all namespaces
  do: GET {all-events}?limit=2&fieldSelector=metadata.namespace%3D{ns}
  query: {continue: "{next}"}
- name: a page as {as}
  for: {as: [table, protobuf, yaml]}
  do: GET {new-events}?limit=1
  accept: "{as}"
- name: a shard, {says}, {at}
  for:
    at: ["{events}", "{new-events}"]
    how:
    - {says: all of them by uid, s: "shardRange(object.metadata.uid,'0x0000000000000000','0x10000000000000000')"}
    - {says: the first half by namespace, s: "shardRange(object.metadata.namespace,'0x0000000000000000','0x8000000000000000')"}
    - {says: the second half by namespace, s: "shardRange(object.metadata.namespace,'0x8000000000000000','0x10000000000000000')"}
    - {says: none by uid, s: "shardRange(object.metadata.uid,'0x0000000000000000','0x0000000000000001')"}
  do: GET {at}
  accept: partial-list
  query: {shardSelector: "{s}"}
- name: a page of a shard
  do: GET {events}?limit=1
  query: {shardSelector: "shardRange(object.metadata.uid,'0x0000000000000000','0x10000000000000000')"}
- name: a watch of a shard, {says}
  for:
  - {says: all of them, s: "shardRange(object.metadata.uid,'0x0000000000000000','0x10000000000000000')"}
  - {says: none of them, s: "shardRange(object.metadata.uid,'0x0000000000000000','0x0000000000000001')"}
  do: GET {events}?watch=1&timeoutSeconds=1
  query: {shardSelector: "{s}"}
- name: read b, {says}
  for:
  - {says: version 0, q: resourceVersion=0}
  - {says: its old version, q: "resourceVersion={rv}"}
  - {says: its new version, q: "resourceVersion={now}"}
  do: GET {events}/b?{q}
