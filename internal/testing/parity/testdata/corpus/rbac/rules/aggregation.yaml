shows: an aggregationRule requires valid label selectors
rows: [rbac.aggregation]
steps:
- name: "{says}"
  for:
  - {says: a label, rule: {clusterRoleSelectors: [{matchLabels: {a: b}}]}}
  - {says: two selectors, rule: {clusterRoleSelectors: [{matchLabels: {a: b}}, {matchExpressions: [{key: c, operator: Exists}]}]}}
  - {says: everything, rule: {clusterRoleSelectors: [{}]}}
  - {says: nothing, rule: {}}
  - {says: null, rule: null}
  - {says: no selectors, rule: {clusterRoleSelectors: []}}
  - {says: a name that is no label's, rule: {clusterRoleSelectors: [{matchLabels: {a b: c}}]}}
  - {says: a value that is no label's, rule: {clusterRoleSelectors: [{matchLabels: {a: -b}}]}}
  - {says: a value that is no label's in an expression, rule: {clusterRoleSelectors: [{matchExpressions: [{key: a, operator: In, values: [-b]}]}]}}
  - {says: an expression without values, rule: {clusterRoleSelectors: [{matchExpressions: [{key: a, operator: In}]}]}}
  - {says: an expression with values too many, rule: {clusterRoleSelectors: [{matchExpressions: [{key: a, operator: Exists, values: [b]}]}]}}
  - {says: an operator that is none, rule: {clusterRoleSelectors: [{matchExpressions: [{key: a, operator: Like, values: [b]}]}]}}
  - {says: an expression without a name, rule: {clusterRoleSelectors: [{matchExpressions: [{operator: Exists}]}]}}
  do: POST {clusterroles}
  body: {base: clusterrole, set: {/metadata/name: "{id}-{case}", /aggregationRule: "{rule}"}}
- name: "{says}, in place of a label"
  for:
  - {says: another label, rule: {clusterRoleSelectors: [{matchLabels: {a: c}}]}}
  - {says: a value that is no label's, rule: {clusterRoleSelectors: [{matchLabels: {a: -b}}]}}
  - {says: no selectors, rule: {clusterRoleSelectors: []}}
  - {says: null, rule: null}
  do: PUT {clusterroles}/{id}-c1
  body: {base: clusterrole, set: {/metadata/name: "{id}-c1", /aggregationRule: "{rule}"}}
- name: stored before there was a rule, {says}
  for:
  - {says: a selector, selector: {matchExpressions: [{key: a, operator: In, values: [-b]}]}}
  steps:
  - name: "{says}: stored"
    etcd: {put: "/registry/clusterroles/{id}-old", value: '{"apiVersion":"rbac.authorization.k8s.io/v1","kind":"ClusterRole","metadata":{"name":"{id}-old","uid":"u"},"aggregationRule":{"clusterRoleSelectors":[{"matchExpressions":[{"key":"a","operator":"In","values":["-b"]}]}]}}'}
  - name: "{says}: as it was"
    do: PUT {clusterroles}/{id}-old
    body: {base: clusterrole, set: {/metadata/name: "{id}-old", /aggregationRule: {clusterRoleSelectors: ["{selector}"]}}}
  - name: "{says}: another mistake"
    do: PUT {clusterroles}/{id}-old
    body: {base: clusterrole, set: {/metadata/name: "{id}-old", /aggregationRule: {clusterRoleSelectors: [{matchLabels: {a: -b}}]}}}
  - name: "{says}: mended"
    do: PUT {clusterroles}/{id}-old
    body: {base: clusterrole, set: {/metadata/name: "{id}-old"}}
