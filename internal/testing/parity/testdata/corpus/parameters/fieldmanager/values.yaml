shows: a field manager is a name of at most 128 printable characters
rows: [parameter.fieldmanager]
steps:
- name: something to patch
  do: POST {daemonsets}
  body: {base: daemonset}
# managedFields entries are sorted by timestamp, so make sure that all later ones fall in a different second.
- pause: 1100ms
- for:
  - {says: a word, manager: me}
  - {says: of 128 characters, manager: "{repeat:128:m}"}
  - {says: of 129 characters, manager: "{repeat:129:m}"}
  - {says: of 127 characters and one of two bytes, manager: "{repeat:127:m}é"}
  - {says: with spaces, manager: "a b "}
  - {says: with a line break, manager: "a\nb"}
  - {says: with a tab, manager: "a\tb"}
  - {says: with a DEL, manager: "a\x7fb"}
  - {says: with a narrow space, manager: "a\u2009b"}
  - {says: in Korean, manager: 관리자}
  - {says: with a slash, manager: a/b}
  - {says: empty, manager: ""}
  steps:
  - name: create, a manager {says}
    do: POST {daemonsets}
    query: {dryRun: All, fieldManager: "{manager}"}
    body: {base: daemonset, set: {/metadata/name: "d-{case}"}}
  - name: create a CSR, a manager {says}
    do: POST {csrs}
    query: {dryRun: All, fieldManager: "{manager}"}
    body: {base: csr, set: {/metadata/name: "{id}-{case}"}}
  - name: patch, a manager {says}
    do: PATCH {daemonsets}/x
    query: {dryRun: All, fieldManager: "{manager}"}
    type: merge
    body: {spec: {minReadySeconds: 1}}
  - name: apply, a manager {says}
    do: PATCH {daemonsets}/x
    query: {dryRun: All, fieldManager: "{manager}"}
    type: apply
    body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x, annotations: {mine: "1"}}}
- name: two managers
  do: PATCH {daemonsets}/x?fieldManager=a&fieldManager=b
  type: merge
  body: {spec: {minReadySeconds: 1}}
- name: without a manager, the agent is it
  do: PATCH {daemonsets}/x
  headers: {User-Agent: "my agent/1.2 (of mine)"}
  type: merge
  body: {spec: {minReadySeconds: 2}}
- name: without a manager, an agent that is longer than a manager may be
  do: PATCH {daemonsets}/x
  headers: {User-Agent: "{repeat:140:z}/1"}
  type: merge
  body: {spec: {minReadySeconds: 3}}
- name: without a manager and an agent
  do: PATCH {daemonsets}/x
  headers: {User-Agent: ""}
  type: merge
  body: {spec: {minReadySeconds: 4}}
- name: without a manager, an agent that is a slash
  do: PATCH {daemonsets}/x
  headers: {User-Agent: "/"}
  type: merge
  body: {spec: {minReadySeconds: 5}}
- name: replace
  do: PUT {daemonsets}/x?fieldManager=put
  body: {base: daemonset, set: {/spec/minReadySeconds: 6}}
- name: status
  do: PATCH {daemonsets}/x/status?fieldManager=status
  type: merge
  body: {status: {numberReady: 1}}
- name: a list has none
  do: GET {daemonsets}?fieldManager={repeat:129:m}
- name: a deletion has none
  do: DELETE {daemonsets}/x?fieldManager={repeat:129:m}
