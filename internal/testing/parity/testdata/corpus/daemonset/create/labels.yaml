shows: validation of label keys and values, and of annotation keys and size
rows: [daemonset.create, definition.meta]
steps:
- name: labels, {says}
  for:
  - {says: with prefix and without value, value: {a: b, example.com/x: ""}}
  - {says: a value of 63 characters, value: {a: "{repeat:63:v}"}}
  - {says: a value of 64 characters, value: {a: "{repeat:64:v}"}}
  - {says: a value with a space, value: {a: b c}}
  - {says: a value begun by a hyphen, value: {a: -b}}
  - {says: a key begun by a hyphen, value: {-a: b}}
  - {says: a key with two slashes, value: {a/b/c: d}}
  - {says: a key with nothing before the slash, value: {/a: b}}
  - {says: a key with nothing behind the slash, value: {a/: b}}
  - {says: a key in capitals, value: {A_B.c: D}}
  - {says: a prefix in capitals, value: {Example.com/a: b}}
  - {says: a key of 64 characters, value: {"{repeat:64:k}": b}}
  - {says: a prefix of 254 characters, value: {"{repeat:254:p}/k": b}}
  - {says: an empty key, value: {"": b}}
  - {says: a value that is null, value: {a: null}}
  - {says: a value that is a number, value: {a: 1}}
  - {says: a value that is a boolean, value: {a: true}}
  - {says: a list, value: [a]}
  - {says: null, value: null}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "labels-{case}", /metadata/labels: "{value}"}}
- name: annotations, {says}
  for:
  - {says: of any text, value: {a: "b c\n-é", example.com/x: ""}}
  - {says: a key in capitals, value: {Example.Com/A: b}}
  - {says: a key with a space, value: {a b: c}}
  - {says: an empty key, value: {"": b}}
  - {says: a value that is null, value: {a: null}}
  - {says: a value that is an object, value: {a: {b: c}}}
  - {says: a string, value: a}
  - {says: one byte too many, value: {k: "{repeat:262144:v}"}}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "annotations-{case}", /metadata/annotations: "{value}"}}
- name: annotations of 262144 bytes
  do: POST {daemonsets}
  only: [/metadata/name]
  body: {base: daemonset, set: {/metadata/name: full, /metadata/annotations: {k: "{repeat:262143:v}"}}}
- name: a label more, where annotations are full
  do: PATCH {daemonsets}/full
  type: merge
  only: [/metadata/labels]
  body: {metadata: {labels: {more: "1"}}}
- name: an annotation more, where they are full
  do: PATCH {daemonsets}/full
  type: merge
  body: {metadata: {annotations: {k2: ""}}}
