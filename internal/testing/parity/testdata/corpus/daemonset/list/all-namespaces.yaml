shows: lists and watches across namespaces
rows: [daemonset.list, daemonset.watch]
alone: true
steps:
- name: an empty list
  do: GET {all-daemonsets}
- name: a second namespace
  do: POST {namespaces}
  only: [/kind, /metadata/name]
  body: {base: namespace, set: {/metadata/name: "a{id}"}}
- name: create {name} in {in}
  for:
  - {name: b, in: "{ns}"}
  - {name: a, in: "{ns}"}
  - {name: c, in: "a{id}"}
  do: POST /apis/apps/v1/namespaces/{in}/daemonsets
  save: {rv: /metadata/resourceVersion}
  body: {base: daemonset, set: {/metadata/name: "{name}", /metadata/labels: {name: "{name}"}}}
- name: list as {accept}
  for: {accept: [json, yaml, protobuf, table, partial-list]}
  do: GET {all-daemonsets}
  accept: "{accept}"
- name: all, {says}
  for:
  - {says: of one namespace, query: "fieldSelector=metadata.namespace%3D{ns}"}
  - {says: of other namespaces, query: "fieldSelector=metadata.namespace!%3D{ns}"}
  - {says: of one name, query: fieldSelector=metadata.name%3Da}
  - {says: of a label, query: "labelSelector=name+in+(a,c)"}
  - {says: two at a time, query: limit=2}
  do: GET {all-daemonsets}?{query}
- name: watch of all from version 0
  do: GET {all-daemonsets}?watch=true&resourceVersion=0&timeoutSeconds=1
- name: watch of all by the old path, from version 0
  do: GET /apis/apps/v1/watch/daemonsets?resourceVersion=0&timeoutSeconds=1
- name: watch of all begins
  watch: w
  do: GET {all-daemonsets}?watch=true&resourceVersion={rv}
- name: watch of all by the old path begins
  watch: v
  do: GET /apis/apps/v1/watch/daemonsets?resourceVersion={rv}
- name: a change in one namespace
  do: PATCH {daemonsets}/a
  type: merge
  body: {spec: {minReadySeconds: 1}}
- name: a deletion in the other
  do: DELETE /apis/apps/v1/namespaces/a{id}/daemonsets/c
- name: what the watch saw
  events: w
  count: 2
- name: what the watch by the old path saw
  events: v
  count: 2
