shows: validation of tolerations, topologySpreadConstraints and scheduling gates
rows: [daemonset.template.rules, daemonset.create]
steps:
- name: "toleration: {value}"
  for:
  - {value: {}}
  - {value: {operator: Exists}}
  - {value: {operator: Equal}}
  - {value: {operator: Exists, value: a}}
  - {value: {key: a}}
  - {value: {key: a, value: b, effect: NoSchedule}}
  - {value: {key: a, value: "b c"}}
  - {value: {key: "a b", operator: Exists}}
  - {value: {key: "{repeat:64:a}", operator: Exists}}
  - {value: {key: a/b/c, operator: Exists}}
  - {value: {key: A.b/c, operator: Exists}}
  - {value: {key: a, operator: Exists, value: b}}
  - {value: {key: a, operator: exists}}
  - {value: {key: a, operator: Gt, value: "1"}}
  - {value: {key: a, operator: Lt, value: b}}
  - {value: {key: a, operator: Exists, effect: NoExecute, tolerationSeconds: 5}}
  - {value: {key: a, operator: Exists, effect: NoExecute, tolerationSeconds: -5}}
  - {value: {key: a, operator: Exists, effect: NoSchedule, tolerationSeconds: 5}}
  - {value: {key: a, operator: Exists, tolerationSeconds: 5}}
  - {value: {key: a, operator: Exists, effect: Never}}
  - {value: {key: a, operator: Exists, effect: PreferNoSchedule}}
  - {value: {key: "a b", operator: Like, value: "c d", effect: Never, tolerationSeconds: 5}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/tolerations: ["{value}"]}}
- name: "tolerations: {says}"
  for:
  - {says: an empty list, value: []}
  - {says: the same twice, value: [{operator: Exists}, {operator: Exists}]}
  - {says: bad keys twice, value: [{key: "a b", operator: Exists}, {key: "c d", operator: Exists}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/tolerations: "{value}"}}
- name: "spread: {says}"
  for:
  - {says: one, value: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}]}
  - {says: an empty item, value: [{}]}
  - {says: skew 0, value: [{maxSkew: 0, topologyKey: t, whenUnsatisfiable: ScheduleAnyway, labelSelector: {}}]}
  - {says: skew -1, value: [{maxSkew: -1, topologyKey: t, whenUnsatisfiable: ScheduleAnyway, labelSelector: {}}]}
  - {says: no key, value: [{maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: {}}]}
  - {says: a key that is no label, value: [{maxSkew: 1, topologyKey: "a b", whenUnsatisfiable: ScheduleAnyway, labelSelector: {}}]}
  - {says: another action, value: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: Wait, labelSelector: {}}]}
  - {says: the same key and action twice, value: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}, {maxSkew: 2, topologyKey: t, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}]}
  - {says: the same key with two actions, value: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}, {maxSkew: 1, topologyKey: t, whenUnsatisfiable: ScheduleAnyway, labelSelector: {}}]}
  - {says: minDomains, value: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: DoNotSchedule, labelSelector: {}, minDomains: 3}]}
  - {says: minDomains of 0, value: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: DoNotSchedule, labelSelector: {}, minDomains: 0}]}
  - {says: minDomains with ScheduleAnyway, value: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: ScheduleAnyway, labelSelector: {}, minDomains: 3}]}
  - {says: minDomains of -1 with ScheduleAnyway, value: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: ScheduleAnyway, labelSelector: {}, minDomains: -1}]}
  - {says: both policies, value: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: DoNotSchedule, labelSelector: {}, nodeAffinityPolicy: Ignore, nodeTaintsPolicy: Honor}]}
  - {says: other policies, value: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: DoNotSchedule, labelSelector: {}, nodeAffinityPolicy: honor, nodeTaintsPolicy: ""}]}
  - {says: match keys, value: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {a: b}}, matchLabelKeys: [c]}]}
  - {says: match keys without selector, value: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: DoNotSchedule, matchLabelKeys: [c]}]}
  - {says: a match key that is in the selector, value: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {a: b}}, matchLabelKeys: [a]}]}
  - {says: a match key that is twice in the selector, value: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchExpressions: [{key: a, operator: Exists}, {key: a, operator: Exists}]}, matchLabelKeys: [a]}]}
  - {says: a bad match key, value: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: DoNotSchedule, labelSelector: {}, matchLabelKeys: ["a b"]}]}
  - {says: a bad selector, value: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {a: "b c"}, matchExpressions: [{key: a, operator: Exists, values: [b]}]}}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/topologySpreadConstraints: "{value}"}}
- name: "schedulingGates: {value}"
  for: {value: [[{name: a}], [{name: a.b/c}, {name: d}], [{name: "a b"}], [{}], [{name: a}, {name: a}], []]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/schedulingGates: "{value}"}}
- name: "readinessGates: {value}"
  for: {value: [[{conditionType: a.b/c}], [{conditionType: "a b"}], [{}], [{conditionType: a}, {conditionType: a}], []]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/readinessGates: "{value}"}}
