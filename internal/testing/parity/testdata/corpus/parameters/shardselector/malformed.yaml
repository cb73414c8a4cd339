shows: malformed shard selectors
rows: [parameter.shardselector]
steps:
- name: a list, {says}
  for:
  - {says: a word, s: foo}
  - {says: spaces, s: "  "}
  - {says: not closed, s: "shardRange(object.metadata.uid"}
  - {says: two arguments, s: "shardRange(object.metadata.uid,'0x0000000000000000')"}
  - {says: another field, s: "shardRange(object.metadata.name,'0x0000000000000000','0x8000000000000000')"}
  - {says: a field without object, s: "shardRange(metadata.uid,'0x0000000000000000','0x8000000000000000')"}
  - {says: a field that is a text, s: "shardRange('object.metadata.uid','0x0000000000000000','0x8000000000000000')"}
  - {says: short numbers, s: "shardRange(object.metadata.uid,'0x0','0x8000000000000000')"}
  - {says: no 0x, s: "shardRange(object.metadata.uid,'0000000000000000','0x8000000000000000')"}
  - {says: nothing behind 0x, s: "shardRange(object.metadata.uid,'0x','0x8000000000000000')"}
  - {says: capital digits, s: "shardRange(object.metadata.uid,'0x000000000000000A','0x8000000000000000')"}
  - {says: 17 digits, s: "shardRange(object.metadata.uid,'0x0000000000000000','0x20000000000000000')"}
  - {says: 18 digits, s: "shardRange(object.metadata.uid,'0x0000000000000000','0x100000000000000000')"}
  - {says: numbers, s: "shardRange(object.metadata.uid,0,1)"}
  - {says: the end first, s: "shardRange(object.metadata.uid,'0x8000000000000000','0x0000000000000000')"}
  - {says: an empty range, s: "shardRange(object.metadata.uid,'0x8000000000000000','0x8000000000000000')"}
  - {says: and, s: "shardRange(object.metadata.uid,'0x0000000000000000','0x8000000000000000') && shardRange(object.metadata.uid,'0x0000000000000000','0x8000000000000000')"}
  - {says: not, s: "!shardRange(object.metadata.uid,'0x0000000000000000','0x8000000000000000')"}
  - {says: another function, s: "frob(object.metadata.uid,'0x0000000000000000','0x8000000000000000')"}
  - {says: two fields, s: "shardRange(object.metadata.uid,'0x0000000000000000','0x8000000000000000') || shardRange(object.metadata.namespace,'0x8000000000000000','0x10000000000000000')"}
  - {says: a comparison, s: "object.metadata.uid == 'a'"}
  - {says: a boolean, s: "true"}
  do: GET {daemonsets}
  query: {shardSelector: "{s}"}
- name: "{what}, a word"
  for:
  - {what: CSRs, path: "{csrs}?"}
  - {what: DaemonSets of all, path: "{all-daemonsets}?"}
  - {what: a watch, path: "{daemonsets}?watch=1&timeoutSeconds=1&"}
  - {what: a watch by the old path, path: "/apis/apps/v1/watch/namespaces/{ns}/daemonsets?timeoutSeconds=1&"}
  do: GET {path}shardSelector=foo
- name: an empty one
  do: GET {daemonsets}?shardSelector=
- name: an empty one and a word
  do: GET {daemonsets}?shardSelector=&shardSelector=foo
- name: a deletion, a word
  do: DELETE {daemonsets}?shardSelector=foo
- name: as bob, a word
  as: bob
  do: GET {daemonsets}?shardSelector=foo
