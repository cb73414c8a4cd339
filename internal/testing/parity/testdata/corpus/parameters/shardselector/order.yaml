shows: other request errors take precedence over a malformed shard selector
rows: [parameter.shardselector]
steps:
- for:
  - {says: nothing else, q: ""}
  - {says: a match without a version, q: "&resourceVersionMatch=Exact"}
  - {says: a match that is none, q: "&resourceVersion=1&resourceVersionMatch=x"}
  - {says: a field that isn't there, q: "&fieldSelector=spec.x%3D1"}
  - {says: a field selector that is none, q: "&fieldSelector=x"}
  - {says: a name, q: "&fieldSelector=metadata.name%3Dy"}
  - {says: a label selector that is none, q: "&labelSelector=a%3D%3D%3Db"}
  - {says: a limit that is no number, q: "&limit=x"}
  - {says: a version that is none, q: "&resourceVersion=x"}
  - {says: a token that is none, q: "&continue=x"}
  - {says: initial events without bookmarks, q: "&sendInitialEvents=true"}
  - {says: a dry run that is none, q: "&dryRun=x"}
  - {says: two policies of deletion, q: "&propagationPolicy=Orphan&orphanDependents=true"}
  steps:
  - name: "{what}, {says}"
    for:
    - {what: a list, path: "{daemonsets}?"}
    - {what: a list of CSRs, path: "{csrs}?"}
    - {what: a list of namespaces, path: "{namespaces}?"}
    - {what: a watch, path: "{daemonsets}?watch=1&timeoutSeconds=1&"}
    - {what: a watch by the old path, path: "/apis/apps/v1/watch/namespaces/{ns}/daemonsets?timeoutSeconds=1&"}
    - {what: a watch of one by the old path, path: "/apis/apps/v1/watch/namespaces/{ns}/daemonsets/x?timeoutSeconds=1&"}
    do: GET {path}shardSelector=foo{q}
  - name: a deletion, {says}
    do: DELETE {daemonsets}?shardSelector=foo{q}
- for:
    accept: [text/html, yaml, protobuf, table, partial-list, partial, application/json;as=Frob;v=v1;g=meta.k8s.io]
  steps:
  - {name: "a list that accepts {accept}", do: "GET {daemonsets}?shardSelector=foo", accept: "{accept}"}
  - {name: "a watch that accepts {accept}", do: "GET {daemonsets}?watch=1&timeoutSeconds=1&shardSelector=foo", accept: "{accept}"}
  - {name: "a deletion that accepts {accept}", do: "DELETE {daemonsets}?shardSelector=foo", accept: "{accept}"}
- name: a deletion with {says}
  for:
  - {says: options that are none, body: {kind: Frob, apiVersion: v1}}
  - {says: options, body: {kind: DeleteOptions, apiVersion: v1, propagationPolicy: Background}}
  - {says: a wrong policy, body: {kind: DeleteOptions, apiVersion: v1, propagationPolicy: x}}
  do: DELETE {daemonsets}?shardSelector=foo
  body: "{body}"
