shows: how a watch begins and ends
rows: [daemonset.watch, parameter.watch]
steps:
- name: create
  do: POST {daemonsets}
  save: {rv: /metadata/resourceVersion}
  body: {base: daemonset}
- name: changed
  do: PATCH {daemonsets}/x
  type: merge
  body: {spec: {minReadySeconds: 1}}
- name: watch {says} from {from}
  for:
    how:
    - {says: by parameter, path: "{daemonsets}?watch=true&"}
    - {says: by the old path, path: "/apis/apps/v1/watch/namespaces/{ns}/daemonsets?"}
    - {says: of one by the old path, path: "/apis/apps/v1/watch/namespaces/{ns}/daemonsets/x?"}
    when:
    - {from: nowhere, query: ""}
    - {from: version 0, query: "&resourceVersion=0"}
    - {from: the creation, query: "&resourceVersion={rv}"}
    - {from: no version, query: "&resourceVersion=abc"}
  do: GET {path}timeoutSeconds=1{query}
- name: watch, {says}
  for:
  - {says: false, query: watch=false}
  - {says: 0, query: watch=0}
  - {says: a word, query: watch=maybe&timeoutSeconds=1}
  - {says: nothing, query: watch=&timeoutSeconds=1}
  - {says: with a limit, query: watch=true&timeoutSeconds=1&limit=1}
  - {says: with a continuation, query: watch=true&timeoutSeconds=1&continue=abc}
  - {says: with a match, query: watch=true&timeoutSeconds=1&resourceVersionMatch=Exact&resourceVersion=0}
  - {says: with initial events and no match, query: watch=true&timeoutSeconds=1&sendInitialEvents=true}
  - {says: with initial events, query: watch=true&timeoutSeconds=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true}
  - {says: with no initial events, query: watch=true&timeoutSeconds=1&sendInitialEvents=false&resourceVersionMatch=NotOlderThan&resourceVersion=0}
  - {says: by an unknown field, query: watch=true&timeoutSeconds=1&fieldSelector=spec.x%3D1}
  - {says: by labels that can't be parsed, query: watch=true&timeoutSeconds=1&labelSelector=a+in+b}
  - {says: with a time that is no number, query: watch=true&timeoutSeconds=abc}
  do: GET {daemonsets}?{query}
- name: watch at a path of one, {says}
  for:
  - {says: by parameter, path: "{daemonsets}/x?watch=true&timeoutSeconds=1"}
  - {says: by another name, path: "/apis/apps/v1/watch/namespaces/{ns}/daemonsets/x?fieldSelector=metadata.name%3Dy&timeoutSeconds=1"}
  - {says: one that isn't there, path: "/apis/apps/v1/watch/namespaces/{ns}/daemonsets/nope?resourceVersion=0&timeoutSeconds=1"}
  - {says: a namespace that isn't there, path: "/apis/apps/v1/watch/namespaces/{ns}-none/daemonsets?resourceVersion=0&timeoutSeconds=1"}
  - {says: not a watch, path: "/apis/apps/v1/watch/namespaces/{ns}/daemonsets?watch=false&resourceVersion=0&timeoutSeconds=1"}
  do: GET {path}
