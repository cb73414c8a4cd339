shows: the directives of a strategic merge patch, on lists with keys, lists of values and maps
rows: [patch.strategic]
report: 50
steps:
- name: create
  do: POST {daemonsets}
  body:
    base: daemonset
    set:
      /metadata/finalizers: [a.io/a, a.io/b]
      /metadata/labels: {app: x, more: y}
      /spec/template/spec/containers/0/env: [{name: A, value: "1"}, {name: B, value: "2"}]
      /spec/template/spec/containers/0/ports: [{containerPort: 80, name: w}, {containerPort: 53, name: d}]
      /spec/template/spec/containers/-: {name: d, image: d}
      /spec/template/spec/volumes: [{name: v, emptyDir: {}}, {name: w, hostPath: {path: /w}}]
      /spec/template/spec/tolerations: [{key: k, operator: Exists}]
- name: "{says}"
  for:
  - {says: a directive nobody knows, patch: {spec: {$patch: frob}}}
  - {says: an item without its key, patch: {spec: {template: {spec: {containers: [{image: q}]}}}}}
  - {says: an order of other items, patch: {spec: {template: {spec: {$setElementOrder/containers: [{name: zz}], containers: [{name: c}]}}}}}
  - {says: the order turned round, patch: {spec: {template: {spec: {$setElementOrder/containers: [{name: d}, {name: c}]}}}}}
  - {says: an order with one more, patch: {spec: {template: {spec: {$setElementOrder/containers: [{name: c}, {name: e}, {name: d}], containers: [{name: e, image: e}]}}}}}
  - {says: an order without a key, patch: {spec: {template: {spec: {$setElementOrder/containers: [{image: d}], containers: [{name: c}]}}}}}
  - {says: keys to keep, patch: {spec: {template: {spec: {volumes: [{name: v, $retainKeys: [name, hostPath], hostPath: {path: /v}}]}}}}}
  - {says: another source without keys to keep, patch: {spec: {template: {spec: {volumes: [{name: w, emptyDir: {}}]}}}}}
  - {says: keys to keep that are not in the patch, patch: {spec: {updateStrategy: {$retainKeys: [rollingUpdate], type: OnDelete}}}}
  - {says: keys to keep of the strategy, patch: {spec: {updateStrategy: {$retainKeys: [type], type: OnDelete}}}}
  - {says: keys to keep that are a word, patch: {spec: {updateStrategy: {$retainKeys: type, type: OnDelete}}}}
  - {says: containers of null, patch: {spec: {template: {spec: {containers: null}}}}}
  - {says: one value out of a list, patch: {metadata: {$deleteFromPrimitiveList/finalizers: [a.io/a]}}}
  - {says: one value more, patch: {metadata: {finalizers: [a.io/c, a.io/b]}}}
  - {says: an order of values, patch: {metadata: {$setElementOrder/finalizers: [a.io/c, a.io/b], finalizers: [a.io/c]}}}
  - {says: values replaced, patch: {metadata: {finalizers: [{$patch: replace}]}}}
  - {says: a map replaced, patch: {metadata: {labels: {$patch: replace, app: z}}}}
  - {says: a map deleted, patch: {metadata: {labels: {$patch: delete}}}}
  - {says: an item merged, patch: {spec: {template: {spec: {containers: [{name: c, env: [{name: B, value: "3"}, {name: C, value: "4"}]}]}}}}}
  - {says: an item deleted, patch: {spec: {template: {spec: {containers: [{name: c, env: [{name: A, $patch: delete}]}]}}}}}
  - {says: an item deleted that isn't there, patch: {spec: {template: {spec: {containers: [{name: zz, $patch: delete}]}}}}}
  - {says: a deletion without key, patch: {spec: {template: {spec: {containers: [{$patch: delete}]}}}}}
  - {says: a port by its number, patch: {spec: {template: {spec: {containers: [{name: c, ports: [{containerPort: 53, protocol: UDP}]}]}}}}}
  - {says: a second port of the number, patch: {spec: {template: {spec: {containers: [{name: c, ports: [{containerPort: 80, protocol: TCP}, {containerPort: 80, protocol: UDP}]}]}}}}}
  - {says: a list replaced, patch: {spec: {template: {spec: {containers: [{$patch: replace}, {name: n, image: n}]}}}}}
  - {says: tolerations have no key, patch: {spec: {template: {spec: {tolerations: [{key: l, operator: Exists}]}}}}}
  - {says: the selector merged, patch: {spec: {selector: {matchLabels: {app: x}, matchExpressions: [{key: app, operator: Exists}]}}}}
  - {says: null in a list, patch: {spec: {template: {spec: {containers: [null]}}}}}
  - {says: a text in a list of maps, patch: {spec: {template: {spec: {containers: [c]}}}}}
  - {says: all deleted, patch: {$patch: delete}}
  - {says: all replaced, patch: {$patch: replace, metadata: {name: x}}}
  - {says: merge is a directive too, patch: {metadata: {annotations: {$patch: merge, a: b}}}}
  do: PATCH {daemonsets}/x
  type: strategic
  body: "{patch}"
