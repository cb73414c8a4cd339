shows: bodies that are too large for the server, for etcd, and for annotations
rows: [content.in]
report: 55
steps:
- name: a body of {says}
  for:
  - {says: 1.4 MB, arg: "{repeat:1400000:n}"}
  - {says: 1.6 MB, arg: "{repeat:1600000:n}"}
  - {says: 3.2 MB, arg: "{repeat:3200000:n}"}
  - {says: 2.5 MB, arg: "{repeat:2500000:n}"}
  do: POST {daemonsets}
  accept: partial
  body: {base: daemonset, set: {/metadata/name: "large-{case}", /spec/template/spec/containers/0/args: ["{arg}"]}}
- name: a replacement of 3.2 MB
  do: PUT {daemonsets}/large-c1
  raw: "{repeat:3200000: }"
- name: annotations of {says}
  for:
  - {says: as much as can be, value: "{repeat:262143:n}"}
  - {says: a byte more, value: "{repeat:262144:n}"}
  do: POST {daemonsets}?dryRun=All
  accept: partial
  only: [/kind, /message, /reason, /details, /code]
  body: {base: daemonset, set: {/metadata/annotations: {a: "{value}"}}}
- name: a {type} patch of 3.2 MB
  for: {type: [merge, strategic, json-patch, apply]}
  do: PATCH {daemonsets}/large-c1?fieldManager=m
  type: "{type}"
  raw: "{repeat:3200000: }"
- name: a merge patch that makes it too large for etcd
  do: PATCH {daemonsets}/large-c1
  type: merge
  body: {spec: {template: {spec: {nodeSelector: {a: "b"}, containers: [{name: c, image: i, args: ["{repeat:1600000:m}"]}]}}}}
- name: options of a deletion of 3.2 MB
  do: DELETE {daemonsets}/large-c1
  raw: "{repeat:3200000: }"
- name: a CSR of 3.2 MB
  do: POST {csrs}
  raw: "{repeat:3200000: }"
- name: a body as large as can be, of spaces
  do: POST {daemonsets}
  raw: "{repeat:3145728: }"
- name: a body that is a byte larger
  do: POST {daemonsets}
  raw: "{repeat:3145729: }"
- name: a key of 1 KiB that nobody knows, {mode}
  for: {mode: [Strict, Warn]}
  do: POST {daemonsets}?fieldValidation={mode}&dryRun=All
  raw: '{"kind":"DaemonSet","{repeat:1024:k}":1}'
- name: more warnings than fit
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/{repeat:250:a}": 1, "/{repeat:250:b}": 1, "/{repeat:250:c}": 1, "/{repeat:250:d}": 1, "/{repeat:250:e}": 1, "/{repeat:250:f}": 1, "/{repeat:250:g}": 1, "/{repeat:250:h}": 1, "/{repeat:250:i}": 1, "/{repeat:250:j}": 1, "/{repeat:250:k}": 1, "/{repeat:250:l}": 1, "/{repeat:250:m}": 1, "/{repeat:250:n}": 1, "/{repeat:250:o}": 1, "/{repeat:250:p}": 1, "/{repeat:250:q}": 1, "/{repeat:250:r}": 1, "/{repeat:250:s}": 1, "/{repeat:250:t}": 1}}
- name: a deletion of the large one
  do: DELETE {daemonsets}/large-c1
