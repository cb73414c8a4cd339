shows: escalation prevention applies to ClusterRoles, and setting an aggregationRule requires all permissions
rows: [authorization.escalation]
steps:
- name: a role that writes cluster roles
  do: POST /apis/rbac.authorization.k8s.io/v1/clusterroles
  body:
    metadata: {name: "writer-{id}"}
    rules:
    - {apiGroups: [rbac.authorization.k8s.io], resources: [clusterroles, clusterrolebindings], verbs: [create, get, update, patch, delete]}
    - {apiGroups: [apps], resources: [daemonsets], verbs: [get, list]}
- name: for a user
  do: POST /apis/rbac.authorization.k8s.io/v1/clusterrolebindings
  body: {metadata: {name: "writer-{id}"}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "writer-{id}"}, subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "u{id}"}]}
- do: POST /apis/authorization.k8s.io/v1/selfsubjectrulesreviews
  as: "u{id}"
  body: {spec: {namespace: "{ns}"}}
  until: {code: 201, contains: '"clusterrolebindings"'}
- name: he writes one with {says}
  for:
  - {says: what he has, role: "has-{id}", rules: [{apiGroups: [apps], resources: [daemonsets], verbs: [get]}]}
  - {says: more, role: "more-{id}", rules: [{apiGroups: [apps], resources: [daemonsets], verbs: [get, delete]}, {nonResourceURLs: [/metrics], verbs: [get]}]}
  as: "u{id}"
  do: POST /apis/rbac.authorization.k8s.io/v1/clusterroles
  body: {metadata: {name: "{role}"}, rules: "{rules}"}
- name: he writes one that gathers others
  as: "u{id}"
  do: POST /apis/rbac.authorization.k8s.io/v1/clusterroles
  body: {metadata: {name: "gathers-{id}"}, aggregationRule: {clusterRoleSelectors: [{matchLabels: {in: "{id}"}}]}, rules: []}
- name: one without selectors gathers nothing
  as: "u{id}"
  do: POST /apis/rbac.authorization.k8s.io/v1/clusterroles
  body: {metadata: {name: "empty-{id}"}, aggregationRule: {clusterRoleSelectors: []}, rules: []}
- name: the administrator's gathers
  do: POST /apis/rbac.authorization.k8s.io/v1/clusterroles
  body: {metadata: {name: "gathers-{id}"}, aggregationRule: {clusterRoleSelectors: [{matchLabels: {in: "nothing-{id}"}}]}}
- name: he takes its rule away
  as: "u{id}"
  type: merge
  do: PATCH /apis/rbac.authorization.k8s.io/v1/clusterroles/gathers-{id}
  body: {aggregationRule: null}
- name: he binds {says}
  for:
  - {says: what he has, role: "has-{id}"}
  - {says: everything, role: cluster-admin}
  - {says: what isn't there, role: "gone-{id}"}
  as: "u{id}"
  do: POST /apis/rbac.authorization.k8s.io/v1/clusterrolebindings
  body: {metadata: {name: "{role}-{id}"}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "{role}"}, subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: eve}]}
