shows: watch timeouts
rows: [parameter.watch]
steps:
- name: create
  do: POST {daemonsets}
  save: {rv: /metadata/resourceVersion}
  body: {base: daemonset}
- name: a watch of {says}
  for:
  - {says: one second, q: timeoutSeconds=1}
  - {says: one second and initial events that aren't wanted, q: "timeoutSeconds=1&resourceVersion={rv}&sendInitialEvents=false&resourceVersionMatch=NotOlderThan"}
  - {says: one second and two times, q: "timeoutSeconds=1&timeoutSeconds=9"}
  - {says: one second with a timeout of the client, q: "timeoutSeconds=9&timeout=1s"}
  - {says: watch as a bare word, q: timeoutSeconds=1&watch&resourceVersion=0}
  - {says: watch twice, q: timeoutSeconds=1&watch=true&watch=false&resourceVersion=0}
  do: GET {daemonsets}?watch=true&{q}
- name: a list with a timeout of the client, {says}
  for:
  - {says: of 5 seconds, q: timeout=5s}
  - {says: that is a word, q: timeout=abc}
  - {says: of none, q: timeout=0s}
  - {says: of a number, q: timeout=5}
  - {says: below zero, q: timeout=-1s}
  - {says: longer than allowed, q: timeout=10h}
  - {says: empty, q: timeout=}
  do: GET {daemonsets}?labelSelector=none&{q}
- name: a create with a timeout that is a word
  do: POST {daemonsets}?timeout=abc
  body: {base: daemonset}
- name: not allowed to watch
  as: bob
  do: GET {daemonsets}?watch=true&timeoutSeconds=1
- name: watch with a body
  do: GET {daemonsets}?watch=true&timeoutSeconds=1&resourceVersion={rv}
  body: {kind: Frob}
- name: POST to the old path
  do: POST /apis/apps/v1/watch/namespaces/{ns}/daemonsets
  body: {base: daemonset}
- name: DELETE at the old path
  do: DELETE /apis/apps/v1/watch/namespaces/{ns}/daemonsets/x
- name: an old path of CSRs with a namespace
  do: GET /apis/certificates.k8s.io/v1/watch/namespaces/{ns}/certificatesigningrequests?timeoutSeconds=1
- name: an old path that ends with a status
  do: GET /apis/apps/v1/watch/namespaces/{ns}/daemonsets/x/status?timeoutSeconds=1
