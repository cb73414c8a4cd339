shows: kinds, defaults and required fields of subjects
rows: [rbac.bindings, rbac.defaults]
steps:
- name: "{of}: {says}"
  for:
    kind: [{at: "{rolebindings}", of: rolebinding}, {at: "{clusterrolebindings}", of: clusterrolebinding}]
    case:
    - {says: no subjects, subjects: []}
    - {says: subjects of null, subjects: null}
    - {says: a user, subjects: [{kind: User, name: ada}]}
    - {says: a group, subjects: [{kind: Group, name: "system:masters"}]}
    - {says: a service account, subjects: [{kind: ServiceAccount, name: robot, namespace: t}]}
    - {says: a service account without a namespace, subjects: [{kind: ServiceAccount, name: robot}]}
    - {says: a service account with a name that is none, subjects: [{kind: ServiceAccount, name: "A:b", namespace: t}]}
    - {says: a service account of this group, subjects: [{kind: ServiceAccount, name: robot, namespace: t, apiGroup: rbac.authorization.k8s.io}]}
    - {says: a service account with a namespace that is none, subjects: [{kind: ServiceAccount, name: robot, namespace: "T/"}]}
    - {says: a user of another group, subjects: [{kind: User, name: ada, apiGroup: apps}]}
    - {says: a group of another group, subjects: [{kind: Group, name: devs, apiGroup: v1}]}
    - {says: a user with a namespace, subjects: [{kind: User, name: ada, namespace: t}]}
    - {says: everybody, subjects: [{kind: User, name: "*"}]}
    - {says: names of nothing, subjects: [{kind: User, name: ""}, {kind: Group}, {kind: ServiceAccount, namespace: t}]}
    - {says: another kind, subjects: [{kind: Robot, name: r2}]}
    - {says: a kind in lower case, subjects: [{kind: user, name: ada}]}
    - {says: no kind, subjects: [{name: ada}]}
    - {says: nothing, subjects: [{}]}
    - {says: one twice, subjects: [{kind: User, name: ada}, {kind: User, name: ada}]}
    - {says: a field of v1alpha1, subjects: [{kind: User, name: ada, apiVersion: rbac.authorization.k8s.io/v1alpha1}]}
  do: POST {at}
  body: {base: "{of}", set: {/metadata/name: "{id}-{case}", /subjects: "{subjects}"}}
- name: "{of}: without subjects"
  for:
    kind: [{at: "{rolebindings}", of: rolebinding}, {at: "{clusterrolebindings}", of: clusterrolebinding}]
  do: POST {at}
  body: {base: "{of}", remove: [/subjects]}
- name: "{of}: {says} afterwards"
  for:
    kind: [{at: "{rolebindings}", of: rolebinding}, {at: "{clusterrolebindings}", of: clusterrolebinding}]
    case:
    - {says: a service account without a namespace, subjects: [{kind: ServiceAccount, name: robot}]}
    - {says: a user without a name, subjects: [{kind: User}]}
    - {says: a group, subjects: [{kind: Group, name: devs}]}
  do: PUT {at}/{id}
  body: {base: "{of}", set: {/subjects: "{subjects}"}}
