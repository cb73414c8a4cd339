shows: SelfSubjectRulesReview lists the user's permissions in a namespace
rows: [authorization.selfsubjectrulesreview]
steps:
- name: somebody without rights
  as: bob
  do: POST /apis/authorization.k8s.io/v1/selfsubjectrulesreviews
  body: {apiVersion: authorization.k8s.io/v1, kind: SelfSubjectRulesReview, spec: {namespace: "{ns}"}}
- name: nobody
  as: anonymous
  do: POST /apis/authorization.k8s.io/v1/selfsubjectrulesreviews
  body: {spec: {namespace: "{ns}"}}
- name: no namespace
  as: bob
  do: POST /apis/authorization.k8s.io/v1/selfsubjectrulesreviews
  body: {spec: {}}
- name: a role with {says}
  for:
  - {says: two rules, role: two, rules: [{apiGroups: [apps], resources: [daemonsets, daemonsets/status], verbs: [get, patch]}, {apiGroups: [""], resources: [events], resourceNames: [a], verbs: ["*"]}]}
  do: POST /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/roles
  body: {metadata: {name: "{role}"}, rules: "{rules}"}
- name: give it to a user
  do: POST /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/rolebindings
  body: {metadata: {name: two}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: two}, subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "u{id}"}]}
- do: POST /apis/authorization.k8s.io/v1/selfsubjectrulesreviews
  as: "u{id}"
  body: {spec: {namespace: "{ns}"}}
  until: {code: 201, contains: '"daemonsets/status"'}
- name: what he may do there
  as: "u{id}"
  do: POST /apis/authorization.k8s.io/v1/selfsubjectrulesreviews
  body: {spec: {namespace: "{ns}"}}
- name: what he may do elsewhere
  as: "u{id}"
  do: POST /apis/authorization.k8s.io/v1/selfsubjectrulesreviews
  body: {spec: {namespace: nowhere}}
- name: a binding to a role that isn't there
  do: POST /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/rolebindings
  body: {metadata: {name: gone}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: gone}, subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "u{id}"}]}
- do: POST /apis/authorization.k8s.io/v1/selfsubjectrulesreviews
  as: "u{id}"
  body: {spec: {namespace: "{ns}"}}
  until: {code: 201, contains: gone}
- name: what he may do now
  as: "u{id}"
  do: POST /apis/authorization.k8s.io/v1/selfsubjectrulesreviews
  body: {spec: {namespace: "{ns}"}}
- name: what he may not, and why
  as: "u{id}"
  do: GET {revisions}
