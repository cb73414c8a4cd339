shows: incompatible watch parameters
rows: [parameter.watch]
report: 31
steps:
- name: a CSR
  do: POST {csrs}
  body: {base: csr, set: {/metadata/labels: {id: "{id}"}}}
- name: "{what}: {says}"
  for:
    of:
    - {what: DaemonSets, path: "{daemonsets}?"}
    - {what: CSRs, path: "{csrs}?labelSelector=id%3D{id}&"}
    - {what: DaemonSets by the old path, path: "/apis/apps/v1/watch/namespaces/{ns}/daemonsets?"}
    - {what: a CSR by the old path, path: "/apis/certificates.k8s.io/v1/watch/certificatesigningrequests/{id}?"}
    how:
    - {says: no initial events and no match, q: sendInitialEvents=false}
    - {says: initial events and no match, q: sendInitialEvents=true}
    - {says: initial events of an exact version, q: sendInitialEvents=true&resourceVersionMatch=Exact}
    - {says: initial events of an exact version 5, q: sendInitialEvents=true&resourceVersionMatch=Exact&resourceVersion=5}
    - {says: initial events of an unknown match, q: sendInitialEvents=true&resourceVersionMatch=Bogus}
    - {says: a match alone, q: resourceVersionMatch=NotOlderThan&resourceVersion=5}
    - {says: an exact match alone, q: resourceVersionMatch=Exact&resourceVersion=5}
    - {says: a match without a version, q: resourceVersionMatch=NotOlderThan}
    - {says: initial events and a version that is none, q: sendInitialEvents=true&resourceVersionMatch=NotOlderThan&resourceVersion=abc}
    - {says: initial events and a continuation, q: sendInitialEvents=true&resourceVersionMatch=NotOlderThan&continue=abc}
    - {says: initial events that are a word, q: sendInitialEvents=maybe&resourceVersionMatch=NotOlderThan&resourceVersion=abc}
  do: GET {path}watch=1&timeoutSeconds=1&{q}
- name: a list, {says}
  for:
    how:
    - {says: initial events, q: sendInitialEvents=true}
    - {says: initial events and a match, q: sendInitialEvents=true&resourceVersionMatch=NotOlderThan}
    - {says: no initial events and a match, q: sendInitialEvents=false&resourceVersionMatch=NotOlderThan&resourceVersion=0}
    - {says: watch=false and initial events, q: watch=false&sendInitialEvents=true&resourceVersionMatch=NotOlderThan}
    - {says: bookmarks, q: allowWatchBookmarks=maybe&labelSelector=none}
    - {says: a time that is a word, q: timeoutSeconds=abc}
    - {says: a time below zero, q: timeoutSeconds=-1}
    - {says: a time of a fraction, q: timeoutSeconds=1.5}
    - {says: a time in words, q: timeoutSeconds=1s}
    - {says: a time that is too large, q: timeoutSeconds=9223372036854775808}
  do: GET {csrs}?{q}&labelSelector=id%3D{id}
