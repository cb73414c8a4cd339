shows: reading an Event through both groups, in every representation and at every resource version
rows: [event.read, event.groups, event.columns, content.out]
steps:
- name: create by the core group
  do: POST {events}
  save: {rv: /metadata/resourceVersion}
  body: {base: event, set: {/metadata/name: old, /metadata/annotations: {a: "<b> & c"}, /related: {kind: Pod, name: p}}}
- name: create by events.k8s.io
  do: POST {new-events}
  body: {base: new-event, set: {/metadata/name: new, /series: {count: 3, lastObservedTime: "1700-01-02T03:04:06.000001Z"}}}
- name: read {name} by {at} as {accept}
  for:
    name: [old, new]
    at: ["{events}", "{new-events}"]
    accept: [json, yaml, protobuf, cbor, table, partial, partial-list, text/html, "application/json;as=Table;v=v1beta1;g=meta.k8s.io"]
  do: GET {at}/{name}
  accept: "{accept}"
- name: read by {at}, {says}
  for:
    at: ["{events}", "{new-events}"]
    version:
    - {says: at version 0, query: resourceVersion=0}
    - {says: at its version, query: "resourceVersion={rv}"}
    - {says: at version 99999999, query: resourceVersion=99999999}
    - {says: at a version that is a text, query: resourceVersion=abc}
    - {says: at a version below zero, query: resourceVersion=-1}
    - {says: indented, query: pretty=true}
  do: GET {at}/old?{query}
- name: "{method} {at}{path}"
  for:
    at: ["{events}", "{new-events}"]
    what:
    - {method: GET, path: /nope}
    - {method: GET, path: /old/status}
    - {method: POST, path: /old}
    - {method: PUT, path: ""}
    - {method: PATCH, path: ""}
    - {method: HEAD, path: /old}
  do: "{method} {at}{path}"
- name: "{method} {path}"
  for:
  - {method: GET, path: "{all-events}/old"}
  - {method: GET, path: "{all-new-events}/old"}
  - {method: DELETE, path: "{all-events}"}
  - {method: DELETE, path: "{all-new-events}"}
  - {method: GET, path: "/apis/events.k8s.io/v1beta1/namespaces/{ns}/events/old"}
  do: "{method} {path}"
