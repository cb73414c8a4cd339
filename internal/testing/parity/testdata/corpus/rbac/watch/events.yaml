shows: watches report the creation, update and deletion of roles and bindings
rows: [rbac.watch]
steps:
- for:
  - {at: "{roles}", of: role, old: "{rbac}/watch/namespaces/{ns}/roles", change: {rules: []}}
  - {at: "{rolebindings}", of: rolebinding, old: "{rbac}/watch/namespaces/{ns}/rolebindings", change: {subjects: null}}
  - {at: "{clusterroles}", of: clusterrole, old: "{rbac}/watch/clusterroles", change: {rules: []}}
  - {at: "{clusterrolebindings}", of: clusterrolebinding, old: "{rbac}/watch/clusterrolebindings", change: {subjects: null}}
  steps:
  - name: "{of}: the version to begin with"
    do: POST {at}
    save: {rv: /metadata/resourceVersion}
    body: {base: "{of}", set: {/metadata/name: "{id}-first"}}
  - watch: "{of}-all"
    name: "{of}: watch"
    do: GET {at}?watch=true&resourceVersion={rv}&labelSelector=id%3D{id}
  - watch: "{of}-path"
    name: "{of}: watch by the old path"
    do: GET {old}?resourceVersion={rv}&labelSelector=id%3D{id}
  - watch: "{of}-one"
    name: "{of}: watch of one by the old path"
    do: GET {old}/{id}?resourceVersion={rv}
  - watch: "{of}-table"
    name: "{of}: watch of a table"
    accept: table
    do: GET {at}?watch=true&resourceVersion={rv}&labelSelector=id%3D{id}
  - watch: "{of}-proto"
    name: "{of}: watch in protobuf"
    accept: "application/vnd.kubernetes.protobuf;stream=watch"
    do: GET {at}?watch=true&resourceVersion={rv}&labelSelector=id%3D{id}
  - name: "{of}: create"
    do: POST {at}
    body: {base: "{of}"}
  - name: "{of}: change"
    do: PATCH {at}/{id}
    type: merge
    body: "{change}"
  - name: "{of}: delete"
    do: DELETE {at}/{id}
  - {name: "{of}: events", events: "{of}-all", count: 3}
  - {name: "{of}: events by the old path", events: "{of}-path", count: 3}
  - {name: "{of}: events of one by the old path", events: "{of}-one", count: 3}
  - {name: "{of}: events of the table", events: "{of}-table", count: 3}
  - {name: "{of}: events in protobuf", events: "{of}-proto", count: 3}
  - name: "{of}: initial events"
    do: GET {at}?watch=true&timeoutSeconds=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true&labelSelector=id%3D{id}
