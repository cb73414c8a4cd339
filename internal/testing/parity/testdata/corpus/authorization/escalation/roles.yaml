shows: users cannot grant permissions that they do not hold
rows: [authorization.escalation]
steps:
- name: a role that writes roles and reads DaemonSets
  do: POST /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/roles
  body:
    metadata: {name: writer}
    rules:
    - {apiGroups: [rbac.authorization.k8s.io], resources: [roles, rolebindings], verbs: [create, get, update, patch, delete]}
    - {apiGroups: [apps], resources: [daemonsets], verbs: [get, list]}
- name: for a user
  do: POST /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/rolebindings
  body: {metadata: {name: writer}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: writer}, subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "u{id}"}]}
- do: POST /apis/authorization.k8s.io/v1/selfsubjectrulesreviews
  as: "u{id}"
  body: {spec: {namespace: "{ns}"}}
  until: {code: 201, contains: '"rolebindings"'}
- name: he writes a role with {says}
  for:
  - {says: what he has, role: has, rules: [{apiGroups: [apps], resources: [daemonsets], verbs: [get]}]}
  - {says: one verb more, role: verb, rules: [{apiGroups: [apps], resources: [daemonsets], verbs: [get, delete]}]}
  - {says: another resource, role: resource, rules: [{apiGroups: [apps], resources: [daemonsets, controllerrevisions], verbs: [get]}]}
  - {says: everything, role: all, rules: [{apiGroups: ["*"], resources: ["*"], verbs: ["*"]}]}
  - {says: one name of what he has, role: name, rules: [{apiGroups: [apps], resources: [daemonsets], resourceNames: [a], verbs: [get]}]}
  - {says: nothing, role: none, rules: []}
  - {says: what is invalid and not his, role: invalid, rules: [{resources: [x], verbs: [get]}]}
  as: "u{id}"
  do: POST /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/roles
  body: {metadata: {name: "{role}"}, rules: "{rules}"}
- name: he replaces one with more
  as: "u{id}"
  do: PUT /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/roles/has
  body: {metadata: {name: has}, rules: [{apiGroups: [""], resources: [secrets], verbs: [get]}]}
- name: he patches one, {says}
  for:
  - {says: with more, patch: {rules: [{apiGroups: [apps], resources: [daemonsets], verbs: ["*"]}]}}
  - {says: with less, patch: {rules: [{apiGroups: [apps], resources: [daemonsets], verbs: [list]}]}}
  - {says: with a finalizer alone, patch: {metadata: {finalizers: [a.b/c]}}}
  - {says: without it, patch: {metadata: {finalizers: []}}}
  as: "u{id}"
  type: merge
  do: PATCH /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/roles/has
  body: "{patch}"
- name: he applies one with more
  as: "u{id}"
  type: apply
  do: PATCH /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/roles/applied?fieldManager=m
  body: {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: applied}, rules: [{apiGroups: [""], resources: [secrets], verbs: [get]}]}
- name: a role of the administrator's
  do: POST /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/roles
  body: {metadata: {name: strong}, rules: [{apiGroups: [""], resources: [secrets, pods], verbs: [get]}, {apiGroups: [apps], resources: [daemonsets], verbs: [delete]}]}
- name: a finalizer on what is more than he has
  as: "u{id}"
  type: merge
  do: PATCH /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/roles/strong
  body: {metadata: {finalizers: []}}
- name: a link to itself on it
  as: "u{id}"
  type: merge
  do: PATCH /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/roles/strong
  body: {metadata: {selfLink: /x}}
- name: a label on it
  as: "u{id}"
  type: merge
  do: PATCH /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/roles/strong
  body: {metadata: {labels: {a: b}}}
- name: he binds {says}
  for:
  - {says: what he has, role: has, kind: Role}
  - {says: more, role: strong, kind: Role}
  - {says: cluster-admin, role: cluster-admin, kind: ClusterRole}
  - {says: a role that isn't there, role: gone, kind: Role}
  - {says: a role of an unknown kind, role: x, kind: Frob}
  as: "u{id}"
  do: POST /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/rolebindings
  body: {metadata: {name: "{role}"}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: "{kind}", name: "{role}"}, subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: eve}]}
- name: he may bind one role, and escalate
  do: POST /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/roles
  body:
    metadata: {name: trusted}
    rules:
    - {apiGroups: [rbac.authorization.k8s.io], resources: [roles], resourceNames: [strong], verbs: [bind]}
    - {apiGroups: [rbac.authorization.k8s.io], resources: [roles], resourceNames: [has], verbs: [escalate]}
- name: for him
  do: POST /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/rolebindings
  body: {metadata: {name: trusted}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: trusted}, subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "u{id}"}]}
- do: POST /apis/authorization.k8s.io/v1/selfsubjectrulesreviews
  as: "u{id}"
  body: {spec: {namespace: "{ns}"}}
  until: {code: 201, contains: '"escalate"'}
- name: now he binds more
  as: "u{id}"
  do: POST /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/rolebindings
  body: {metadata: {name: strong}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: strong}, subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: eve}]}
- name: but not everything
  as: "u{id}"
  do: POST /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/rolebindings
  body: {metadata: {name: admin}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}, subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: eve}]}
- name: he adds a subject to a binding
  as: "u{id}"
  type: json-patch
  do: PATCH /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/rolebindings/strong
  body: [{op: add, path: /subjects/-, value: {apiGroup: rbac.authorization.k8s.io, kind: User, name: mallory}}]
- name: he writes more into the one role
  as: "u{id}"
  type: merge
  do: PATCH /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/roles/has
  body: {rules: [{apiGroups: ["*"], resources: ["*"], verbs: ["*"]}]}
- name: and not into another
  as: "u{id}"
  type: merge
  do: PATCH /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/roles/none
  body: {rules: [{apiGroups: ["*"], resources: ["*"], verbs: ["*"]}]}
- name: a role that allows all in the namespace
  do: POST /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/roles
  body: {metadata: {name: everything}, rules: [{apiGroups: ["*"], resources: ["*"], verbs: ["*"]}]}
- name: which he gets
  do: POST /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/rolebindings
  body: {metadata: {name: everything}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: everything}, subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "u{id}"}]}
- do: POST /apis/authorization.k8s.io/v1/selfsubjectrulesreviews
  as: "u{id}"
  body: {spec: {namespace: "{ns}"}}
  until: {code: 201, contains: '"apiGroups":["*"]'}
- name: he binds {says} of a group that has no roles
  for:
  - {says: cluster-admin, role: cluster-admin}
  - {says: a role that isn't there, role: gone}
  as: "u{id}"
  do: POST /apis/rbac.authorization.k8s.io/v1/namespaces/{ns}/rolebindings
  body: {metadata: {name: odd}, roleRef: {apiGroup: rbac.authorization.k8s.io/v1, kind: ClusterRole, name: "{role}"}}
