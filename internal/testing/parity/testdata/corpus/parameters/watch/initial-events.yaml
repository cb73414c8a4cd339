shows: a watch marks the end of its initial events
rows: [parameter.watch]
report: 2
steps:
- for: &both
    of:
    - {what: DaemonSets, path: "{daemonsets}?"}
    - {what: CSRs, path: "{csrs}?labelSelector=id%3D{id}&"}
    how:
    - {says: without a version, q: sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true}
    - {says: from version 0, q: sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true&resourceVersion=0}
    - {says: from version 0 with bookmarks alone, q: resourceVersion=0&allowWatchBookmarks=true}
    - {says: without a version and with bookmarks alone, q: allowWatchBookmarks=true}
  steps:
  - name: of no {what}, {says}
    watch: w
    do: GET {path}watch=1&{q}
  - name: of no {what}, {says}, its end
    events: w
    count: 1
  - close: w
- name: create {name}
  for: {name: [a, b]}
  do: POST {daemonsets}
  save: {rv: /metadata/resourceVersion}
  body: {base: daemonset, set: {/metadata/name: "{name}"}}
- name: create CSR {name}
  for: {name: [a, b]}
  do: POST {csrs}
  save: {crv: /metadata/resourceVersion}
  body: {base: csr, set: {/metadata/name: "{name}{id}", /metadata/labels: {id: "{id}"}}}
- for: *both
  steps:
  - name: of {what}, {says}
    watch: w
    do: GET {path}watch=1&{q}
  - name: of {what}, {says}, the objects and the end
    events: w
    count: 3
  - close: w
- for:
  - {what: DaemonSets, path: "{daemonsets}?", v: "{rv}"}
  - {what: CSRs, path: "{csrs}?labelSelector=id%3D{id}&", v: "{crv}"}
  steps:
  - name: of {what}, from the newest version
    watch: w
    do: GET {path}watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true&resourceVersion={v}
  - name: of {what}, from the newest version, the objects and the end
    events: w
    count: 3
  - close: w
- name: without bookmarks, {says}
  for:
  - {says: DaemonSets, path: "{daemonsets}?"}
  - {says: CSRs, path: "{csrs}?labelSelector=id%3D{id}&"}
  do: GET {path}watch=1&timeoutSeconds=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan
