shows: validation of nodeSelector and of each kind of affinity
rows: [daemonset.template.rules, daemonset.create]
steps:
- name: "nodeSelector: {says}"
  for:
  - {says: a label, value: {a.b/c: d}}
  - {says: an empty value, value: {a: ""}}
  - {says: a bad key, value: {"a b": c}}
  - {says: a bad value, value: {a: "b c"}}
  - {says: a value of 64 characters, value: {a: "{repeat:64:b}"}}
  - {says: an empty key, value: {"": c}}
  - {says: a number for a value, value: {a: 1}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/nodeSelector: "{value}"}}
- name: "required node affinity: {says}"
  for:
  - {says: empty, value: {}}
  - {says: no terms, value: {nodeSelectorTerms: []}}
  - {says: an empty term, value: {nodeSelectorTerms: [{}]}}
  - {says: all operators, value: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: In, values: [b]}, {key: a, operator: NotIn, values: [b, c]}, {key: a, operator: Exists}, {key: a, operator: DoesNotExist}, {key: a, operator: Gt, values: ["1"]}, {key: a, operator: Lt, values: ["2"]}]}]}}
  - {says: In without values, value: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: In}]}]}}
  - {says: NotIn with an empty list, value: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: NotIn, values: []}]}]}}
  - {says: Exists with values, value: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Exists, values: [b]}]}]}}
  - {says: Gt with two values, value: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Gt, values: ["1", "2"]}]}]}}
  - {says: Lt with a word, value: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Lt, values: [b]}]}]}}
  - {says: another operator, value: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Like, values: [b]}]}]}}
  - {says: an empty expression, value: {nodeSelectorTerms: [{matchExpressions: [{}]}]}}
  - {says: a bad key and a bad value, value: {nodeSelectorTerms: [{matchExpressions: [{key: "a b", operator: In, values: ["c d", e]}]}]}}
  - {says: the name of a node, value: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [n]}]}]}}
  - {says: a bad name of a node, value: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: NotIn, values: [N_]}]}]}}
  - {says: two names of nodes, value: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [n, m]}]}]}}
  - {says: another field, value: {nodeSelectorTerms: [{matchFields: [{key: spec.x, operator: In, values: [n]}]}]}}
  - {says: another operator for a field, value: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: Exists}]}]}}
  - {says: mistakes in two terms, value: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: In}]}, {matchFields: [{key: b, operator: In}]}]}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "{value}"}}}}
- name: "preferred node affinity: {says}"
  for:
  - {says: an empty list, value: []}
  - {says: one, value: [{weight: 1, preference: {matchExpressions: [{key: a, operator: Exists}]}}]}
  - {says: weight 0, value: [{weight: 0, preference: {}}]}
  - {says: weight 100, value: [{weight: 100, preference: {}}]}
  - {says: weight 101, value: [{weight: 101, preference: {}}]}
  - {says: an empty item, value: [{}]}
  - {says: a bad value, value: [{weight: 1, preference: {matchExpressions: [{key: a, operator: In, values: ["b c"]}]}}]}
  - {says: a bad key and operator, value: [{weight: 1, preference: {matchExpressions: [{key: "", operator: ""}]}}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: "{value}"}}}}
- name: "required {kind}: {says}"
  for:
    kind: [podAffinity, podAntiAffinity]
    term:
    - {says: one, value: {topologyKey: t, labelSelector: {matchLabels: {a: b}}}}
    - {says: no topologyKey, value: {labelSelector: {}}}
    - {says: a bad topologyKey, value: {topologyKey: "a b", labelSelector: {}}}
    - {says: a bad selector, value: {topologyKey: t, labelSelector: {matchExpressions: [{key: a, operator: In}, {key: "", operator: Like}]}}}
    - {says: a bad value in the selector, value: {topologyKey: t, labelSelector: {matchLabels: {a: "b c"}}}}
    - {says: namespaces, value: {topologyKey: t, labelSelector: {}, namespaces: [a, "1"]}}
    - {says: bad namespaces, value: {topologyKey: t, labelSelector: {}, namespaces: [A, a.b]}}
    - {says: a selector of namespaces, value: {topologyKey: t, labelSelector: {}, namespaceSelector: {}}}
    - {says: a bad selector of namespaces, value: {topologyKey: t, labelSelector: {}, namespaceSelector: {matchExpressions: [{key: a, operator: Exists, values: [b]}]}}}
    - {says: match and mismatch keys, value: {topologyKey: t, labelSelector: {matchLabels: {a: b}}, matchLabelKeys: [c], mismatchLabelKeys: [d]}}
    - {says: match keys without selector, value: {topologyKey: t, matchLabelKeys: [c], mismatchLabelKeys: [d]}}
    - {says: a key of the selector in the match keys, value: {topologyKey: t, labelSelector: {matchLabels: {a: b}}, matchLabelKeys: [a]}}
    - {says: a key of two expressions in the match keys, value: {topologyKey: t, labelSelector: {matchLabels: {a: b}, matchExpressions: [{key: a, operator: Exists}]}, matchLabelKeys: [a]}}
    - {says: the same key in both, value: {topologyKey: t, labelSelector: {}, matchLabelKeys: [c], mismatchLabelKeys: [c]}}
    - {says: bad keys, value: {topologyKey: t, labelSelector: {}, matchLabelKeys: ["c d"], mismatchLabelKeys: [""]}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/affinity/{kind}": {requiredDuringSchedulingIgnoredDuringExecution: ["{value}"]}}}
- name: "preferred {kind}: {says}"
  for:
    kind: [podAffinity, podAntiAffinity]
    term:
    - {says: one, value: {weight: 50, podAffinityTerm: {topologyKey: t, labelSelector: {}}}}
    - {says: weight 0 and no key, value: {weight: 0, podAffinityTerm: {labelSelector: {}}}}
    - {says: weight 101, value: {weight: 101, podAffinityTerm: {topologyKey: t, labelSelector: {}}}}
    - {says: an empty item, value: {}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/affinity/{kind}": {preferredDuringSchedulingIgnoredDuringExecution: ["{value}"]}}}
- name: "affinity of {value}"
  for:
  - {value: {}}
  - {value: {nodeAffinity: {}, podAffinity: {}, podAntiAffinity: {}}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/affinity: "{value}"}}
