shows: a rule requires verbs, and applies to either resources or non-resource URLs
rows: [rbac.rules]
steps:
- name: "{of}: {says}"
  for:
    kind: [{at: "{roles}", of: role}, {at: "{clusterroles}", of: clusterrole}]
    case:
    - {says: no rules, rules: []}
    - {says: rules of null, rules: null}
    - {says: a rule of nothing, rules: [{}]}
    - {says: a rule of null, rules: [null]}
    - {says: everything, rules: [{verbs: ["*"], apiGroups: ["*"], resources: ["*"]}]}
    - {says: subresources and names, rules: [{verbs: [get], apiGroups: ["", apps], resources: [pods/log, "*/scale"], resourceNames: [x, ""]}]}
    - {says: no verbs, rules: [{apiGroups: [""], resources: [pods]}]}
    - {says: verbs of nothing, rules: [{verbs: [], apiGroups: [""], resources: [pods]}]}
    - {says: a verb of nothing, rules: [{verbs: [""], apiGroups: [""], resources: [pods]}]}
    - {says: no groups, rules: [{verbs: [get], resources: [pods]}]}
    - {says: groups of nothing, rules: [{verbs: [get], apiGroups: [], resources: [pods]}]}
    - {says: no resources, rules: [{verbs: [get], apiGroups: [""]}]}
    - {says: names alone, rules: [{verbs: [get], resourceNames: [x]}]}
    - {says: a URL, rules: [{verbs: [get], nonResourceURLs: [/healthz, "/debug/*"]}]}
    - {says: a URL and no verbs, rules: [{nonResourceURLs: [/healthz]}]}
    - {says: a URL and resources, rules: [{verbs: [get], nonResourceURLs: [/healthz], apiGroups: [""], resources: [pods]}]}
    - {says: a URL and names, rules: [{verbs: [get], nonResourceURLs: [/healthz], resourceNames: [x]}]}
    - {says: URLs of nothing, rules: [{verbs: [get], nonResourceURLs: []}]}
    - {says: a URL without a slash, rules: [{verbs: [get], nonResourceURLs: [healthz]}]}
    - {says: a verb that is a text, rules: [{verbs: get}]}
    - {says: several mistakes, rules: [{verbs: [get], apiGroups: [""], resources: [pods]}, {}, {verbs: [], nonResourceURLs: [/x], resources: [y]}]}
  do: POST {at}
  body: {base: "{of}", set: {/metadata/name: "{id}-{case}", /rules: "{rules}"}}
- name: "{of}: without rules"
  for:
    kind: [{at: "{roles}", of: role}, {at: "{clusterroles}", of: clusterrole}]
  do: POST {at}
  body: {base: "{of}", remove: [/rules]}
- name: "{of}: {says} in place of good ones"
  for:
    kind: [{at: "{roles}", of: role}, {at: "{clusterroles}", of: clusterrole}]
    case:
    - {says: a rule of nothing, rules: [{}]}
    - {says: a URL, rules: [{verbs: [get], nonResourceURLs: [/healthz]}]}
    - {says: no rules, rules: []}
  do: PUT {at}/{id}
  body: {base: "{of}", set: {/rules: "{rules}"}}
