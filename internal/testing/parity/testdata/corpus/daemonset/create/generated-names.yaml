shows: generateName is truncated to fit a 63-character name, and is validated like a name
rows: [daemonset.create, definition.meta]
report: 52
steps:
- name: generateName, {says}
  for:
  - {says: short, prefix: node-}
  - {says: ending in a dot, prefix: node.}
  - {says: 58 characters, prefix: "{repeat:58:a}"}
  - {says: 100 characters, prefix: "{repeat:100:a}"}
  - {says: 253 characters, prefix: "{repeat:253:a}"}
  - {says: 300 characters, prefix: "{repeat:300:a}"}
  - {says: capitals and underscore, prefix: Bad_}
  - {says: begun by a hyphen, prefix: -a}
  - {says: empty, prefix: ""}
  - {says: a number, prefix: 7}
  do: POST {daemonsets}
  body: {base: daemonset, remove: [/metadata/name], set: {/metadata/generateName: "{prefix}"}}
- name: neither name nor generateName
  do: POST {daemonsets}
  body: {base: daemonset, remove: [/metadata/name]}
- name: name and generateName
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: both, /metadata/generateName: node-}}
- name: the same name again
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: both}}
- name: the same name again, beside a generateName
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: both, /metadata/generateName: node-}}
- name: a generated name that isn't stored
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, remove: [/metadata/name], set: {/metadata/generateName: dry-}}
