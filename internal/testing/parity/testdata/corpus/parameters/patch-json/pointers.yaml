shows: JSON Patch paths follow RFC 6901, including list indexes, escapes and the end-of-list marker
rows: [patch.json]
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/labels: {app: x, a.io/b: slash}, /spec/template/spec/containers/-: {name: d, image: d, args: [one, two]}}}
- name: "{says}"
  for:
  - {says: a slash in a key, patch: [{op: replace, path: /metadata/labels/a.io~1b, value: new}]}
  - {says: a tilde in a key, patch: [{op: add, path: /metadata/labels/a~0b, value: new}]}
  - {says: a key that is nothing, patch: [{op: add, path: /metadata/annotations, value: {}}, {op: add, path: /metadata/annotations/, value: x}]}
  - {says: the end of a list, patch: [{op: add, path: /spec/template/spec/containers/1/args/-, value: three}]}
  - {says: the first of a list, patch: [{op: add, path: /spec/template/spec/containers/1/args/0, value: zero}]}
  - {says: just past the end, patch: [{op: add, path: /spec/template/spec/containers/1/args/4, value: four}]}
  - {says: far past the end, patch: [{op: add, path: /spec/template/spec/containers/1/args/9, value: nine}]}
  - {says: an index with a zero before it, patch: [{op: replace, path: /spec/template/spec/containers/1/args/01, value: x}]}
  - {says: an index that is a word, patch: [{op: replace, path: /spec/template/spec/containers/1/args/x, value: x}]}
  - {says: the index -1 is the last, patch: [{op: replace, path: /spec/template/spec/containers/1/args/-1, value: last}]}
  - {says: the index -9, patch: [{op: remove, path: /spec/template/spec/containers/1/args/-9}]}
  - {says: removing the end of a list, patch: [{op: remove, path: /spec/template/spec/containers/1/args/-}]}
  - {says: parents are not made, patch: [{op: add, path: /metadata/annotations/a/b, value: x}]}
  - {says: a step into a text, patch: [{op: add, path: /metadata/name/x, value: x}]}
  - {says: a move to another place in the list, patch: [{op: move, from: /spec/template/spec/containers/1/args/0, path: /spec/template/spec/containers/1/args/2}]}
  - {says: a move of what isn't there, patch: [{op: move, from: /spec/nope, path: /metadata/labels/x}]}
  - {says: a move without from, patch: [{op: move, path: /metadata/labels/x}]}
  - {says: a move into itself, patch: [{op: move, from: /metadata/labels, path: /metadata/labels/x}]}
  - {says: a copy of a text onto a map, patch: [{op: copy, from: /metadata/name, path: /metadata/labels}]}
  - {says: a test of a map in another order, patch: [{op: test, path: /spec/selector, value: {matchLabels: {app: x}}}, {op: replace, path: /spec/minReadySeconds, value: 3}]}
  - {says: a test of a number with a fraction of zero, patch: [{op: test, path: /spec/minReadySeconds, value: 3.0}]}
  - {says: a later operation sees what an earlier did, patch: [{op: add, path: /metadata/labels/n, value: a}, {op: test, path: /metadata/labels/n, value: a}, {op: remove, path: /metadata/labels/n}]}
  - {says: a failure undoes what came before, patch: [{op: add, path: /metadata/labels/undone, value: a}, {op: test, path: /metadata/labels/n, value: a}]}
  - {says: members nobody knows, patch: [{op: test, path: /kind, value: DaemonSet, frob: 1}]}
  do: PATCH {daemonsets}/x
  type: json-patch
  body: "{patch}"
- name: a member twice, {mode}
  for: {mode: [Ignore, Warn, Strict]}
  do: PATCH {daemonsets}/x?fieldValidation={mode}
  type: json-patch
  raw: '[{"op":"test","path":"/nope","path":"/kind","value":"DaemonSet"}]'
