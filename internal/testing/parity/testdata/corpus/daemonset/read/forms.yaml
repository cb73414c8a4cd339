shows: reading a DaemonSet in every representation and at every resource version
rows: [daemonset.read, daemonset.status, content.out]
steps:
- name: create
  do: POST {daemonsets}
  save: {rv: /metadata/resourceVersion}
  body: {base: daemonset, set: {/metadata/annotations: {a: "<b> & c"}}}
- name: read {path} as {accept}
  for:
    path: [/x, /x/status]
    accept: [json, yaml, protobuf, table, partial, partial-list, "*/*", text/html, "application/json;as=Table;v=v1beta1;g=meta.k8s.io", "application/json;as=Table;v=v9;g=meta.k8s.io"]
  do: GET {daemonsets}{path}
  accept: "{accept}"
- name: read at version {says}
  for:
  - {says: "0", query: resourceVersion=0}
  - {says: of its own, query: "resourceVersion={rv}"}
  - {says: of text, query: resourceVersion=abc}
  - {says: that is negative, query: resourceVersion=-1}
  - {says: with a match, query: resourceVersion=0&resourceVersionMatch=Exact}
  do: GET {daemonsets}/x?{query}
