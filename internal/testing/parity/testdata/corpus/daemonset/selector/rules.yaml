shows: the selector is required, must match the template, and is immutable
rows: [daemonset.selector, daemonset.create, daemonset.patch]
report: 82
steps:
- name: create with {says}
  for:
  - {says: no selector, selector: null, labels: {app: x}}
  - {says: an empty selector, selector: {}, labels: {app: x}}
  - {says: empty parts, selector: {matchLabels: {}, matchExpressions: []}, labels: {app: x}}
  - {says: another value, selector: {matchLabels: {app: x}}, labels: {app: y}}
  - {says: another key, selector: {matchLabels: {app: x}}, labels: {a: x}}
  - {says: no labels, selector: {matchLabels: {app: x}}, labels: {}}
  - {says: labels of null, selector: {matchLabels: {app: x}}, labels: null}
  - {says: no selector and no labels, selector: null, labels: null}
  - {says: a part of the labels, selector: {matchLabels: {app: x}}, labels: {app: x, more: y}}
  - {says: more than the labels, selector: {matchLabels: {app: x, more: y}}, labels: {app: x}}
  - {says: a value that is wrong, selector: {matchLabels: {app: -bad-}}, labels: {app: -bad-}}
  - {says: a key that is wrong, selector: {matchLabels: {-app: x}}, labels: {-app: x}}
  - {says: a value too long, selector: {matchLabels: {app: "{repeat:64:x}"}}, labels: {app: x}}
  - {says: a value that is empty, selector: {matchLabels: {app: ""}}, labels: {app: ""}}
  - {says: a value that is a number, selector: {matchLabels: {app: 1}}, labels: {app: "1"}}
  - {says: an unknown part, selector: {app: x}, labels: {app: x}}
  - {says: a list, selector: [app], labels: {app: x}}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{case}", /spec/selector: "{selector}", /spec/template/metadata/labels: "{labels}"}}
- name: create with the expression {says}
  for:
  - {says: In, value: [{key: app, operator: In, values: [x, y]}]}
  - {says: In without values, value: [{key: app, operator: In}]}
  - {says: In with empty values, value: [{key: app, operator: In, values: []}]}
  - {says: In with a wrong value, value: [{key: app, operator: In, values: [x, -bad-]}]}
  - {says: In that doesn't fit, value: [{key: app, operator: In, values: [y]}]}
  - {says: NotIn, value: [{key: app, operator: NotIn, values: [y]}]}
  - {says: NotIn without values, value: [{key: app, operator: NotIn}]}
  - {says: NotIn that doesn't fit, value: [{key: app, operator: NotIn, values: [x]}]}
  - {says: Exists, value: [{key: app, operator: Exists}]}
  - {says: Exists with empty values, value: [{key: app, operator: Exists, values: []}]}
  - {says: Exists with values, value: [{key: app, operator: Exists, values: [x]}]}
  - {says: DoesNotExist, value: [{key: other, operator: DoesNotExist}]}
  - {says: DoesNotExist that doesn't fit, value: [{key: app, operator: DoesNotExist}]}
  - {says: DoesNotExist with values, value: [{key: other, operator: DoesNotExist, values: [x]}]}
  - {says: Gt, value: [{key: app, operator: Gt, values: ["1"]}]}
  - {says: in small letters, value: [{key: app, operator: in, values: [x]}]}
  - {says: without an operator, value: [{key: app, values: [x]}]}
  - {says: without a key, value: [{operator: In, values: [x]}]}
  - {says: with a wrong key, value: [{key: -a, operator: Exists}]}
  - {says: two that don't fit one another, value: [{key: app, operator: Exists}, {key: app, operator: DoesNotExist}]}
  - {says: empty, value: [{}]}
  - {says: null, value: [null]}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "e-{case}", /spec/selector: {matchExpressions: "{value}"}}}
- name: merge patch of {says}
  for:
  - {says: the selector alone, of: c9, body: {spec: {selector: {matchLabels: {app: "y"}}}}}
  - {says: selector and labels, of: c9, body: {spec: {selector: {matchLabels: {app: "y"}}, template: {metadata: {labels: {app: "y"}}}}}}
  - {says: the labels alone, of: c9, body: {spec: {template: {metadata: {labels: {app: "y"}}}}}}
  - {says: a label that isn't selected, of: c9, body: {spec: {template: {metadata: {labels: {more: null}}}}}}
  - {says: more labels in the selector, of: c9, body: {spec: {selector: {matchLabels: {z: z}}, template: {metadata: {labels: {z: z}}}}}}
  - {says: an empty list of expressions, of: c9, body: {spec: {selector: {matchExpressions: []}}}}
  - {says: an expression that says the same, of: c9, body: {spec: {selector: {matchExpressions: [{key: app, operator: Exists}]}}}}
  - {says: the selector of null, of: c9, body: {spec: {selector: null}}}
  - {says: the selector of nothing, of: c9, body: {spec: {selector: {matchLabels: null}}}}
  - {says: the values in another order, of: e-c1, body: {spec: {selector: {matchExpressions: [{key: app, operator: In, values: ["y", x]}]}}}}
  - {says: the values in the same order, of: e-c1, body: {spec: {selector: {matchExpressions: [{key: app, operator: In, values: [x, "y"]}]}}}}
  - {says: a value that is wrong, of: e-c1, body: {spec: {selector: {matchExpressions: [{key: app, operator: In, values: [x, -bad-]}]}}}}
  do: PATCH {daemonsets}/{of}
  type: merge
  body: "{body}"
