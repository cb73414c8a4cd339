shows: apply merges lists by key and sets by value, replaces other lists, and removes items that only that manager owned
rows: [patch.apply, definition.fieldsv1]
steps:
- name: create by apply
  do: PATCH {daemonsets}/x?fieldManager=a
  type: apply
  body: {base: daemonset, set: {/metadata/finalizers: [a.io/a], /spec/template/spec/containers/0/env: [{name: A, value: "1"}, {name: B, value: "2"}], /spec/template/spec/tolerations: [{key: k, operator: Exists}], /spec/template/spec/nodeSelector: {disk: ssd}}}
- name: manager b, {says}
  for:
  - {says: a container before, meta: {name: x}, spec: {initContainers: [{name: i, image: i}], containers: [{name: b, image: b}]}}
  - {says: only an env of c, meta: {name: x}, spec: {containers: [{name: c, env: [{name: Z, value: z}]}]}}
  - {says: an env of a with the same value, meta: {name: x}, spec: {containers: [{name: c, env: [{name: B, value: "2"}]}]}}
  - {says: an env of a with another value, meta: {name: x}, spec: {containers: [{name: c, env: [{name: B, value: "3"}]}]}}
  - {says: a value of a set, meta: {name: x, finalizers: [b.io/b]}, spec: {}}
  - {says: a value twice in a set, meta: {name: x, finalizers: [b.io/b, b.io/b]}, spec: {}}
  - {says: the value of a, meta: {name: x, finalizers: [a.io/a]}, spec: {}}
  - {says: tolerations are one value, meta: {name: x}, spec: {tolerations: [{operator: Exists}]}}
  - {says: a key in the map of a, meta: {name: x}, spec: {nodeSelector: {zone: a}}}
  - {says: an empty map, meta: {name: x}, spec: {nodeSelector: {}}}
  - {says: an empty list, meta: {name: x}, spec: {volumes: []}}
  - {says: a container without a name, meta: {name: x}, spec: {containers: [{image: q}]}}
  - {says: a name of null, meta: {name: x}, spec: {containers: [{name: null, image: q}]}}
  - {says: a name that is a number, meta: {name: x}, spec: {containers: [{name: 5, image: q}]}}
  - {says: containers that are a map, meta: {name: x}, spec: {containers: {c: {image: q}}}}
  - {says: a list with null, meta: {name: x}, spec: {containers: [null]}}
  - {says: an unknown item, meta: {name: x}, spec: {containers: [{name: c, bogus: 1}]}}
  - {says: a word for a number, meta: {name: x}, spec: {terminationGracePeriodSeconds: soon}}
  - {says: a label that is a number, meta: {name: x, labels: {n: 5}}, spec: {}}
  do: PATCH {daemonsets}/x?fieldManager=b
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: "{meta}", spec: {template: {spec: "{spec}"}}}
- pause: 1100ms
- name: manager a leaves the env, the set and the toleration
  do: PATCH {daemonsets}/x?fieldManager=a
  type: apply
  body: {base: daemonset}
- name: manager a leaves its only container to nobody
  do: PATCH {daemonsets}/x?fieldManager=a
  type: apply
  body: {base: daemonset, set: {/spec/template/spec/containers: [{name: n, image: n}]}}
- name: items keep the order of the live list, and new ones come behind
  do: PATCH {daemonsets}/x?fieldManager=a
  type: apply
  body: {base: daemonset, set: {/spec/template/spec/containers: [{name: z, image: z}, {name: n, image: n}, {name: a, image: a}]}}
- name: the order of the applied list wins
  do: PATCH {daemonsets}/x?fieldManager=a
  type: apply
  body: {base: daemonset, set: {/spec/template/spec/containers: [{name: a, image: a}, {name: z, image: z}, {name: n, image: n}]}}
