shows: shardSelector is ignored when the feature gate is off
rows: [parameter.shardselector]
report: 74
profile: upstream-gates
steps:
- name: create {name}
  for: {name: [a, b]}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{name}"}}
- name: list, {says}
  for:
    how:
    - {says: none of them, s: "shardRange(object.metadata.uid,'0x0000000000000000','0x0000000000000001')"}
    - {says: half of them, s: "shardRange(object.metadata.uid,'0x0','0x8000000000000000')"}
    - {says: a word, s: foo}
    - {says: nothing, s: ""}
  do: GET {daemonsets}
  query: {shardSelector: "{s}"}
- name: watch, {says}
  for:
  - {says: none of them, s: "shardRange(object.metadata.uid,'0x0000000000000000','0x0000000000000001')"}
  - {says: a word, s: foo}
  do: GET {daemonsets}?watch=1&timeoutSeconds=1&resourceVersion=0
  query: {shardSelector: "{s}"}
- name: CSRs, a word
  do: GET {csrs}?shardSelector=foo&labelSelector=none
- name: delete, a word
  do: DELETE {daemonsets}?shardSelector=foo
