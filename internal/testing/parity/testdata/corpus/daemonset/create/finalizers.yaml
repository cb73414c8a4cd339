shows: finalizers must be qualified names or standard ones
rows: [daemonset.create, definition.meta]
steps:
- name: finalizers, {says}
  for:
  - {says: a qualified one, value: [example.com/a]}
  - {says: the one of the foreground, value: [foregroundDeletion]}
  - {says: the one of orphans, value: [orphan]}
  - {says: both of them, value: [foregroundDeletion, orphan]}
  - {says: the one of namespaces, value: [kubernetes]}
  - {says: no domain, value: [nodomain]}
  - {says: no name behind the slash, value: [example.com/]}
  - {says: a space, value: [example.com/a b]}
  - {says: an empty one, value: [""]}
  - {says: the same one twice, value: [example.com/a, example.com/a]}
  - {says: two slashes, value: [example.com/a/b]}
  - {says: null in the list, value: [null]}
  - {says: a string, value: example.com/a}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{case}", /metadata/finalizers: "{value}"}}
