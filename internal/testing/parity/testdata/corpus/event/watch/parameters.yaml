shows: a watch without a watch cache starts at the requested version, and sends only the bookmark that ends the initial events
rows: [event.watch, parameter.watch]
steps:
- name: create {name}
  for: {name: [a, b]}
  do: POST {events}
  save: {rv: /metadata/resourceVersion}
  body: {base: event, set: {/metadata/name: "{name}"}}
- name: a change
  do: PATCH {events}/a
  type: merge
  body: {count: 4}
- name: "{at}, {says}"
  for:
    at: ["{events}?watch=1&", "{new-events}?watch=1&", "/api/v1/watch/namespaces/{ns}/events?"]
    how:
    - {says: no version, q: ""}
    - {says: version 0, q: resourceVersion=0}
    - {says: an old version, q: "resourceVersion={rv}"}
    - {says: a version that is none, q: resourceVersion=abc}
    - {says: a version to come, q: resourceVersion=99999999}
    - {says: bookmarks, q: allowWatchBookmarks=true}
    - {says: version 0 and bookmarks, q: allowWatchBookmarks=true&resourceVersion=0}
    - {says: initial events, q: sendInitialEvents=true&resourceVersionMatch=NotOlderThan}
    - {says: initial events and bookmarks, q: sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true}
    - {says: initial events of version 0 and bookmarks, q: sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true&resourceVersion=0}
    - {says: initial events of an old version and bookmarks, q: "sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true&resourceVersion={rv}"}
    - {says: no initial events, q: "sendInitialEvents=false&resourceVersionMatch=NotOlderThan&resourceVersion={rv}"}
    - {says: initial events and no match, q: sendInitialEvents=true}
    - {says: a match alone, q: "resourceVersionMatch=NotOlderThan&resourceVersion={rv}"}
    - {says: a field that is none, q: fieldSelector=frob%3D1}
    - {says: a name, q: resourceVersion=0&fieldSelector=metadata.name%3Da}
    - {says: a limit, q: limit=1&resourceVersion=0}
  do: GET {at}timeoutSeconds=1&{q}
- name: initial events as {as}
  for: {as: [table, partial, "application/vnd.kubernetes.protobuf;stream=watch"]}
  do: GET {events}?watch=1&timeoutSeconds=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true
  accept: "{as}"
- name: without rights, {at}
  for: {at: ["{events}", "{new-events}"]}
  do: GET {at}?watch=1&timeoutSeconds=1
  as: bob
