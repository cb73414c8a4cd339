shows: a namespace in every representation, and unsupported methods and paths
rows: [namespace.read, namespace.columns, namespace.status, namespace.finalize]
steps:
- name: create
  do: POST {namespaces}
  save: {rv: /metadata/resourceVersion}
  body: {base: namespace, set: {/metadata/annotations: {a: "<b> & c"}}}
- name: read {path} as {accept}
  for:
    path: ["{id}", "{id}/status"]
    accept: [json, yaml, protobuf, table, partial, partial-list, text/html]
  do: GET {namespaces}/{path}
  accept: "{accept}"
- name: read at version {says}
  for:
  - {says: "0", query: resourceVersion=0}
  - {says: of its own, query: "resourceVersion={rv}"}
  - {says: of text, query: resourceVersion=abc}
  do: GET {namespaces}/{id}?{query}
- name: a system namespace, {name}
  for: {name: [default, kube-system, kube-public, kube-node-lease]}
  do: GET {namespaces}/{name}
- name: "{method} {path}"
  for:
  - {method: GET, path: "{namespaces}/{id}-none"}
  - {method: GET, path: "{namespaces}/{id}-none/status"}
  - {method: GET, path: "{namespaces}/{id}/finalize"}
  - {method: GET, path: "{namespaces}/{id}/frob"}
  - {method: GET, path: "{namespaces}/{id}/"}
  - {method: GET, path: "/api/v1/namespace/{id}"}
  - {method: GET, path: "/api/v1/namespaces/{id}/namespaces"}
  - {method: PUT, path: "{namespaces}"}
  - {method: PATCH, path: "{namespaces}"}
  - {method: POST, path: "{namespaces}/{id}"}
  - {method: POST, path: "{namespaces}/{id}/finalize"}
  - {method: PATCH, path: "{namespaces}/{id}/finalize"}
  - {method: DELETE, path: "{namespaces}"}
  - {method: DELETE, path: "{namespaces}/{id}/status"}
  - {method: DELETE, path: "{namespaces}/{id}/finalize"}
  - {method: HEAD, path: "{namespaces}/{id}"}
  do: "{method} {path}"
- name: read without rights
  do: GET {namespaces}/{id}
  as: bob
