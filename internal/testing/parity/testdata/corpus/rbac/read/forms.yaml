shows: get and list in every representation, with selectors and pagination
rows: [rbac.read, rbac.list, rbac.columns, content.table]
steps:
- name: "{of}: create {name}"
  for:
    kind:
    - {at: "{roles}", of: role}
    - {at: "{rolebindings}", of: rolebinding}
    - {at: "{clusterroles}", of: clusterrole}
    - {at: "{clusterrolebindings}", of: clusterrolebinding}
    name: [b, a, c]
  do: POST {at}
  body: {base: "{of}", set: {/metadata/name: "{id}-{name}", /metadata/labels/name: "{name}"}}
- name: "{of}: subjects of every kind"
  for:
  - {at: "{rolebindings}", of: rolebinding}
  - {at: "{clusterrolebindings}", of: clusterrolebinding}
  do: PATCH {at}/{id}-a
  type: merge
  body: {subjects: [{kind: User, name: ada}, {kind: Group, name: devs}, {kind: ServiceAccount, name: robot, namespace: t}, {kind: User, name: carl}, {kind: ServiceAccount, name: other, namespace: t}]}
- for:
  - {at: "{roles}", of: roles}
  - {at: "{rolebindings}", of: rolebindings}
  - {at: "{clusterroles}", of: clusterroles}
  - {at: "{clusterrolebindings}", of: clusterrolebindings}
  steps:
  - name: "{of}: {what} as {accept}"
    for:
      path: [{what: one, item: "/{id}-a?"}, {what: all, item: "?labelSelector=id%3D{id}"}]
      accept: [json, yaml, protobuf, table, partial, partial-list, application/xml]
    do: GET {at}{item}
    accept: "{accept}"
  - name: "{of}: as a table with objects"
    do: GET {at}?labelSelector=id%3D{id}&includeObject=Object
    accept: table
  - name: "{of}: list by {says}"
    for:
    - {says: name, query: "fieldSelector=metadata.name%3D{id}-a"}
    - {says: another field, query: "fieldSelector=roleRef.name%3Dr"}
    - {says: two labels, query: "labelSelector=id%3D{id},name+in+(a,b)"}
    - {says: labels that can't be parsed, query: labelSelector=a+in+b}
    - {says: label from version 0, query: "labelSelector=id%3D{id}&resourceVersion=0"}
    do: GET {at}?{query}
  - name: "{of}: the first of two"
    do: GET {at}?labelSelector=id%3D{id}&limit=2
    save: {next: /metadata/continue}
  - name: "{of}: the rest"
    do: GET {at}?labelSelector=id%3D{id}&limit=2
    query: {continue: "{next}"}
  - name: "{of}: in all namespaces"
    do: GET {rbac}/{of}?labelSelector=id%3D{id}
  - name: "{of}: in all namespaces, as a table"
    do: GET {rbac}/{of}?labelSelector=id%3D{id}
    accept: table
  - name: "{of}: {method} {path}"
    for:
    - {method: GET, path: /nope}
    - {method: GET, path: "/{id}-a/status"}
    - {method: POST, path: "/{id}-a"}
    - {method: PUT, path: ""}
    - {method: PATCH, path: ""}
    do: "{method} {at}{path}"
  - name: "{of}: bob asks, {path}"
    for: {path: ["", "/x", "?watch=true"]}
    do: GET {at}{path}
    as: bob
