shows: a request for a future resource version waits and then fails
rows: [parameter.resourceversion, parameter.watch]
report: 32
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: "{says}"
  for:
  - {says: a list, path: "{daemonsets}", q: ""}
  - {says: a list with a limit, path: "{daemonsets}", q: "&limit=2"}
  - {says: a list of just that version, path: "{daemonsets}", q: "&resourceVersionMatch=Exact"}
  - {says: a list of that version or newer, path: "{daemonsets}", q: "&resourceVersionMatch=NotOlderThan"}
  - {says: a read, path: "{daemonsets}/x", q: ""}
  - {says: a list of CSRs, path: "{csrs}", q: "&labelSelector=none"}
  - {says: a watch, path: "{daemonsets}", q: "&watch=true&timeoutSeconds=1"}
  - {says: a watch with initial events, path: "{daemonsets}", q: "&watch=true&timeoutSeconds=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true"}
  do: GET {path}?resourceVersion=99999999{q}
