shows: a delete body must be empty or DeleteOptions of a known type
rows: [daemonset.delete, definition.deleteoptions]
report: 76
steps:
- for:
  - {says: garbage, type: json, text: garbage}
  - {says: half an object, type: json, text: "{"}
  - {says: a list, type: json, text: "[]"}
  - {says: a string, type: json, text: '"x"'}
  - {says: an empty object, type: json, text: "{}"}
  - {says: an empty text, type: json, text: ""}
  - {says: options in YAML, type: yaml, text: "kind: DeleteOptions\napiVersion: v1\npropagationPolicy: Foreground"}
  - {says: options as text, type: text/plain, text: "{}"}
  - {says: options as a merge patch, type: merge, text: "{}"}
  - {says: options without a type, type: "", text: '{"propagationPolicy":"Foreground"}'}
  - {says: protobuf that is none, type: application/vnd.kubernetes.protobuf, text: "{}"}
  - {says: a field twice, type: json, text: '{"propagationPolicy":"Orphan","propagationPolicy":"Background"}'}
  steps:
  - name: "{says}: one to delete"
    do: POST {daemonsets}
    body: {base: daemonset, set: {/metadata/name: "{case}"}}
  - name: "{says}: deletion"
    do: DELETE {daemonsets}/{case}
    type: "{type}"
    raw: "{text}"
- name: options in protobuf
  do: DELETE {daemonsets}/c1
  type: protobuf
  body: {kind: DeleteOptions, apiVersion: v1, propagationPolicy: Foreground}
- name: answered as {accept}
  for: {accept: [yaml, protobuf, table, partial, application/xml]}
  do: DELETE {daemonsets}/c1
  accept: "{accept}"
- name: what is left
  do: GET {daemonsets}
  accept: partial-list
