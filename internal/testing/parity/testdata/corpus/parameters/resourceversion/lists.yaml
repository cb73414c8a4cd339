shows: how resourceVersion and resourceVersionMatch select a list's version
rows: [parameter.resourceversion]
report: 73
steps:
- name: create {name}
  for: {name: [a, b, c]}
  do: POST {daemonsets}
  save: {rv: /metadata/resourceVersion}
  body: {base: daemonset, set: {/metadata/name: "{name}"}}
- name: a CSR
  do: POST {csrs}
  save: {crv: /metadata/resourceVersion}
  body: {base: csr, set: {/metadata/labels: {id: "{id}"}}}
- name: a change after it
  do: PATCH {daemonsets}/b
  type: merge
  save: {now: /metadata/resourceVersion}
  body: {spec: {minReadySeconds: 1}}
- name: the CSR changes
  do: PATCH {csrs}/{id}
  type: merge
  body: {metadata: {annotations: {a: b}}}
- name: list {what}, {says}, {match}
  for:
    of:
    - {what: DaemonSets, path: "{daemonsets}?"}
    - {what: CSRs, path: "{csrs}?labelSelector=id%3D{id}&"}
    version:
    - {says: no version, v: ""}
    - {says: an empty version, v: "resourceVersion="}
    - {says: version 0, v: resourceVersion=0}
    - {says: an old version, v: "resourceVersion={rv}"}
    how:
    - {match: no match, m: ""}
    - {match: exact, m: "&resourceVersionMatch=Exact"}
    - {match: not older, m: "&resourceVersionMatch=NotOlderThan"}
    - {match: unknown, m: "&resourceVersionMatch=Bogus"}
  do: GET {path}{v}{m}
  accept: partial-list
- name: list, {says}
  for:
  - {says: version abc, q: resourceVersion=abc}
  - {says: version -1, q: resourceVersion=-1}
  - {says: version 01, q: resourceVersion=01}
  - {says: version 1.0, q: resourceVersion=1.0}
  - {says: a version of 20 digits, q: resourceVersion=99999999999999999999}
  - {says: version 0x1, q: resourceVersion=0x1}
  - {says: two versions, q: "resourceVersion=0&resourceVersion=abc"}
  - {says: the old version with a limit, q: "resourceVersion={rv}&limit=1"}
  - {says: the old version exactly with a limit, q: "resourceVersion={rv}&limit=1&resourceVersionMatch=Exact"}
  - {says: the old version or newer with a limit, q: "resourceVersion={rv}&limit=1&resourceVersionMatch=NotOlderThan"}
  - {says: the old version of one, q: "resourceVersion={rv}&fieldSelector=metadata.name%3Db"}
  - {says: the old version exactly of one, q: "resourceVersion={rv}&fieldSelector=metadata.name%3Db&resourceVersionMatch=Exact"}
  - {says: an empty match, q: "resourceVersion={rv}&resourceVersionMatch="}
  - {says: a match in small letters, q: "resourceVersion={rv}&resourceVersionMatch=exact"}
  - {says: initial events, q: sendInitialEvents=true}
  - {says: no initial events, q: sendInitialEvents=false}
  - {says: bookmarks, q: allowWatchBookmarks=true}
  - {says: a time, q: timeoutSeconds=1}
  - {says: version abc exactly, q: resourceVersion=abc&resourceVersionMatch=Exact}
  - {says: version abc or newer, q: resourceVersion=abc&resourceVersionMatch=NotOlderThan}
  do: GET {daemonsets}?{q}
  accept: partial-list
- name: read one, {says}
  for:
    version:
    - {says: no version, q: ""}
    - {says: version 0, q: resourceVersion=0}
    - {says: version 1, q: resourceVersion=1}
    - {says: its old version, q: "resourceVersion={rv}"}
    - {says: its new version, q: "resourceVersion={now}"}
    - {says: version abc, q: resourceVersion=abc}
    - {says: version -1, q: resourceVersion=-1}
    - {says: a match, q: "resourceVersion={rv}&resourceVersionMatch=Exact"}
    - {says: an unknown match, q: "resourceVersion={rv}&resourceVersionMatch=Bogus"}
  do: GET {daemonsets}/b?{q}
- name: read one that isn't there, {says}
  for:
    version:
    - {says: no version, q: ""}
    - {says: version 0, q: resourceVersion=0}
    - {says: version abc, q: resourceVersion=abc}
  do: GET {daemonsets}/z?{q}
- name: read a CSR, {says}
  for:
  - {says: version 0, q: resourceVersion=0}
  - {says: its old version, q: "resourceVersion={crv}"}
  - {says: version abc, q: resourceVersion=abc}
  do: GET {csrs}/{id}?{q}
- name: delete a collection, {says}
  for:
  - {says: a match and no version, q: resourceVersionMatch=Exact}
  - {says: version abc, q: resourceVersion=abc}
  - {says: an unknown match, q: resourceVersion=1&resourceVersionMatch=Bogus}
  - {says: initial events, q: sendInitialEvents=true}
  - {says: the old version exactly, q: "resourceVersion={rv}&resourceVersionMatch=Exact&dryRun=All"}
  do: DELETE {daemonsets}?{q}
