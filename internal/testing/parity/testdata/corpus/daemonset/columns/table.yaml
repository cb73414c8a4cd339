shows: Table columns, including those of wide output
rows: [daemonset.columns, daemonset.list, content.table]
steps:
- name: create a
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: a}}
- name: create b
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: b, /spec/template/spec/nodeSelector: {disk: ssd, arch: arm}}}
- name: create c
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: c, /spec/template/spec/containers: [{name: c1, image: "one:1"}, {name: c2, image: "two:2"}], /spec/template/spec/initContainers: [{name: i, image: "init:1"}]}}
- name: create d
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: d, /spec/selector: {matchLabels: {app: x}, matchExpressions: [{key: app, operator: In, values: [x, y]}, {key: none, operator: DoesNotExist}]}}}
- name: the numbers
  do: PATCH {daemonsets}/b/status
  type: merge
  body: {status: {desiredNumberScheduled: 1, currentNumberScheduled: 2, numberReady: 3, updatedNumberScheduled: 4, numberAvailable: 5, numberUnavailable: 6, numberMisscheduled: 7}}
- name: "{do} as table of {objects}"
  for:
    path: [{do: all, item: ""}, {do: one, item: /b}, {do: its status, item: /b/status}]
    objects: [None, Metadata, Object, Bogus, ""]
  do: GET {daemonsets}{item}?includeObject={objects}
  accept: table
- name: as a table of {accept}
  for:
    accept:
    - "application/json;as=Table;v=v1beta1;g=meta.k8s.io"
    - "application/json;as=Table;v=v1;g=meta.k8s.io,application/json;as=Table;v=v1beta1;g=meta.k8s.io,application/json"
    - "application/yaml;as=Table;v=v1;g=meta.k8s.io"
    - "application/vnd.kubernetes.protobuf;as=Table;v=v1;g=meta.k8s.io"
    - "application/json;as=Table;g=meta.k8s.io"
    - "application/json;as=Table;v=v1"
    - "application/json;as=Frob;v=v1;g=meta.k8s.io"
  do: GET {daemonsets}
  accept: "{accept}"
- name: kubectl get {how}
  for: {how: ["", -o wide, -o name, --no-headers, "b -o wide", --show-labels, -L app, "--sort-by=.metadata.name"]}
  run: kubectl get ds {how}
