shows: Table and PartialObjectMetadata watch events, with column definitions only in the first
rows: [content.table]
steps:
- name: create
  do: POST {daemonsets}
  accept: partial
  body: {base: daemonset}
- name: a watch as {accept}
  for: {accept: [table, partial, "application/json;as=Table;v=v1beta1;g=meta.k8s.io", "application/vnd.kubernetes.protobuf;as=PartialObjectMetadata;v=v1;g=meta.k8s.io", "application/json;as=Table;v=v9;g=meta.k8s.io", "application/yaml;as=PartialObjectMetadata;v=v1;g=meta.k8s.io", "application/vnd.kubernetes.protobuf;as=Table;v=v1;g=meta.k8s.io"]}
  do: GET {daemonsets}?watch=true&resourceVersion=0&timeoutSeconds=1
  accept: "{accept}"
- name: a watch as a list of metadata ends without an event
  do: GET {daemonsets}?watch=true&resourceVersion=0&timeoutSeconds=1
  accept: partial-list
- name: open a watch with initial events as a table
  watch: as-table
  do: GET {daemonsets}?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true
  accept: table
- name: open a watch with initial events as metadata
  watch: as-metadata
  do: GET {daemonsets}?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true
  accept: partial
- name: the object and the bookmark as a table
  events: as-table
  count: 2
- name: the object and the bookmark as metadata
  events: as-metadata
  count: 2
- name: a watch as a table, {include}
  for: {include: [None, Object, Frob]}
  do: GET {daemonsets}?watch=true&resourceVersion=0&timeoutSeconds=1&includeObject={include}
  accept: table
