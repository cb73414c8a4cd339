shows: list items with duplicate keys are kept by an update and rejected by an apply
rows: [patch.apply, definition.fieldsv1]
report: 19
steps:
- name: an update creates with duplicates
  do: POST {daemonsets}?fieldManager=u
  body: {base: daemonset, set: {/spec/template/spec/containers/0/env: [{name: FOO}, {name: FOO}, {name: BAR, value: m}], /spec/template/spec/containers/0/ports: [{containerPort: 93, hostPort: 9376}, {containerPort: 93, hostPort: 7693}]}}
- name: apply creates, {says}
  for:
  - {says: an env twice, containers: [{name: c, image: i, env: [{name: FOO, value: a}, {name: FOO, value: b}]}]}
  - {says: an env twice with the same value, containers: [{name: c, image: i, env: [{name: FOO, value: a}, {name: FOO, value: a}]}]}
  - {says: a port twice, containers: [{name: c, image: i, ports: [{containerPort: 53}, {containerPort: 53}]}]}
  - {says: a port of two protocols, containers: [{name: c, image: i, ports: [{containerPort: 53, protocol: UDP}, {containerPort: 53, protocol: TCP}]}]}
  - {says: a port without number, containers: [{name: c, image: i, ports: [{protocol: TCP}]}]}
  - {says: "a port with its protocol, and one with the default", containers: [{name: c, image: i, ports: [{containerPort: 53, protocol: TCP}, {containerPort: 53}]}]}
  do: PATCH {daemonsets}/new-{case}?fieldManager=m
  type: apply
  body: {base: daemonset, set: {/metadata/name: "new-{case}", /spec/template/spec/containers: "{containers}"}}
- name: apply to the one with duplicates, {says}
  for:
  - {says: one value for both, manager: v, env: [{name: FOO, value: one}]}
  - {says: what is there already, manager: w, env: [{name: BAR, value: m}]}
  do: PATCH {daemonsets}/x?fieldManager={manager}
  type: apply
  body: &apply {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {template: {spec: {containers: [{name: c, env: "{env}"}]}}}}
- name: apply to the one with duplicates, one value for both by force
  for: [{env: [{name: FOO, value: one}]}]
  do: PATCH {daemonsets}/x?fieldManager=y&force=true
  type: apply
  save: {rv: /metadata/resourceVersion}
  body: *apply
- name: the one without duplicates
  do: GET {daemonsets}/x?resourceVersion={rv}
  only: [/metadata/name]
- name: apply to the one without duplicates, a new one
  for: [{env: [{name: NEW, value: n}]}]
  do: PATCH {daemonsets}/x?fieldManager=z
  type: apply
  body: *apply
