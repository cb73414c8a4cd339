shows: deleting rollingUpdate with a patch directive leaves zero values, while setting it to null removes it
rows: [daemonset.strategy, daemonset.patch, daemonset.defaults, patch.strategic]
report: 1
steps:
- name: create {name}
  for: {name: [a, b]}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{name}", /spec/updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 3}}}}
- name: deleted by directive
  do: PATCH {daemonsets}/a
  type: strategic
  body: {spec: {updateStrategy: {type: OnDelete, rollingUpdate: {$patch: delete}}}}
- name: set to null
  do: PATCH {daemonsets}/b
  type: strategic
  body: {spec: {updateStrategy: {type: OnDelete, rollingUpdate: null}}}
- name: read {name}
  for: {name: [a, b]}
  do: GET {daemonsets}/{name}
- name: create OnDelete with {says}
  for:
  - {says: an empty rolling update, value: {type: OnDelete, rollingUpdate: {}}}
  - {says: nothing, value: {type: OnDelete}}
  - {says: what would be refused, value: {type: OnDelete, rollingUpdate: {maxUnavailable: 150%, maxSurge: -4}}}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{case}", /spec/updateStrategy: "{value}"}}
- name: "{from} back to RollingUpdate"
  for: {from: [a, b, c1, c2, c3]}
  do: PATCH {daemonsets}/{from}
  type: merge
  body: {spec: {updateStrategy: {type: RollingUpdate}}}
- name: the stored form
  etcd: {get: "/registry/daemonsets/{ns}/c3"}
