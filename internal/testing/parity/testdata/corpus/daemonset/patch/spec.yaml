shows: every patch type changes the object or returns an error
rows: [daemonset.patch, patch.merge, patch.strategic, patch.json]
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: merge, {says}
  for:
  - {says: minReadySeconds, body: {spec: {minReadySeconds: 5}}}
  - {says: the same again, body: {spec: {minReadySeconds: 5}}}
  - {says: nothing, body: {}}
  - {says: minReadySeconds of null, body: {spec: {minReadySeconds: null}}}
  - {says: revisionHistoryLimit of null, body: {spec: {revisionHistoryLimit: null}}}
  - {says: updateStrategy of null, body: {spec: {updateStrategy: null}}}
  - {says: containers of null, body: {spec: {template: {spec: {containers: null}}}}}
  - {says: spec of null, body: {spec: null}}
  - {says: metadata of null, body: {metadata: null}}
  - {says: another name, body: {metadata: {name: y}}}
  - {says: another uid, body: {metadata: {uid: y}}}
  - {says: an old version, body: {metadata: {resourceVersion: "1"}}}
  - {says: a version that is no number, body: {metadata: {resourceVersion: abc}}}
  - {says: another kind, body: {kind: Deployment}}
  - {says: another version of the group, body: {apiVersion: apps/v1beta1}}
  - {says: a status, body: {status: {numberReady: 4}, metadata: {labels: {"n": status}}}}
  - {says: an unknown field, body: {spec: {replicas: 4}}}
  - {says: a string for a number, body: {spec: {minReadySeconds: "4"}}}
  - {says: a negative number, body: {spec: {minReadySeconds: -4}}}
  - {says: a list, body: []}
  - {says: containers that replace all, body: {spec: {template: {spec: {containers: [{name: d, image: d}]}}}}}
  do: PATCH {daemonsets}/x
  type: merge
  body: "{body}"
- name: strategic, {says}
  for:
  - {says: a second container, body: {spec: {template: {spec: {containers: [{name: e, image: "e:1"}]}}}}}
  - {says: the image of one, body: {spec: {template: {spec: {containers: [{name: d, image: "d:2"}]}}}}}
  - {says: a container without name, body: {spec: {template: {spec: {containers: [{image: "d:2"}]}}}}}
  - {says: a container deleted, body: {spec: {template: {spec: {containers: [{name: e, $patch: delete}]}}}}}
  - {says: all containers deleted, body: {spec: {template: {spec: {containers: [{$patch: replace}]}}}}}
  - {says: the surge, body: {spec: {updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}}}
  - {says: the strategy replaced, body: {spec: {updateStrategy: {$patch: replace, type: OnDelete}}}}
  - {says: the selector, body: {spec: {selector: {matchLabels: {more: y}}}}}
  - {says: a directive nobody knows, body: {spec: {$patch: frob}}}
  do: PATCH {daemonsets}/x
  type: strategic
  body: "{body}"
- name: JSON, {says}
  for:
  - {says: replace, body: [{op: replace, path: /spec/minReadySeconds, value: 8}]}
  - {says: a member that isn't there, body: [{op: replace, path: /spec/paused, value: 8}]}
  - {says: add, body: [{op: add, path: /spec/minReadySeconds, value: 8}]}
  - {says: test and replace, body: [{op: test, path: /spec/minReadySeconds, value: 8}, {op: replace, path: /spec/minReadySeconds, value: 9}]}
  - {says: a test that fails, body: [{op: test, path: /spec/minReadySeconds, value: 1}]}
  - {says: remove, body: [{op: remove, path: /spec/minReadySeconds}]}
  - {says: remove the selector, body: [{op: remove, path: /spec/selector}]}
  - {says: copy, body: [{op: copy, from: /metadata/name, path: /metadata/labels/copy}]}
  - {says: move, body: [{op: move, from: /metadata/labels/copy, path: /metadata/labels/moved}]}
  - {says: an operation nobody knows, body: [{op: frob, path: /spec}]}
  - {says: the status, body: [{op: replace, path: /status/numberReady, value: 3}, {op: add, path: /metadata/labels/json, value: status}]}
  - {says: the whole object, body: [{op: replace, path: "", value: {}}]}
  do: PATCH {daemonsets}/x
  type: json-patch
  body: "{body}"
- name: "{type}, the version {version}"
  for:
    version: [apps/v1beta2, extensions/v1beta1, v1, apps/v9, a/b/c]
    type: [merge, strategic]
  do: PATCH {daemonsets}/x
  type: "{type}"
  body: {apiVersion: "{version}", metadata: {labels: {version: "{case}"}}}
- name: apply of the version {version}
  for: {version: [apps/v1beta2, extensions/v1beta1, v1]}
  do: PATCH {daemonsets}/x?fieldManager=v
  type: apply
  body: {apiVersion: "{version}", kind: DaemonSet, metadata: {name: x, labels: {applied: "{case}"}}}
- name: a patch sent as {says}
  for:
  - {says: JSON, type: json}
  - {says: YAML, type: yaml}
  - {says: protobuf, type: application/vnd.kubernetes.protobuf}
  - {says: text, type: text/plain}
  - {says: no type, type: ""}
  - {says: a merge patch with a charset, type: "application/merge-patch+json; charset=utf-8"}
  - {says: a CBOR apply where that is off, type: application/apply-patch+cbor}
  do: PATCH {daemonsets}/x
  type: "{type}"
  raw: '{"metadata":{"labels":{"sent":"yes"}}}'
- name: answered as {accept}
  for: {accept: [yaml, protobuf, table, partial, application/xml]}
  do: PATCH {daemonsets}/x
  type: merge
  accept: "{accept}"
  body: {metadata: {labels: {answered: "yes"}}}
- name: read
  do: GET {daemonsets}/x
- name: the status, the version {version}
  for: [{version: apps/v1beta2, n: 1}, {version: extensions/v1beta1, n: 2}]
  do: PATCH {daemonsets}/x/status
  type: merge
  body: {apiVersion: "{version}", status: {numberAvailable: "{n}"}}
