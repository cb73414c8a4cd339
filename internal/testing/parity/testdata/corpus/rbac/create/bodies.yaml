shows: bodies in every encoding, and bodies of another kind
rows: [rbac.create, content.in]
steps:
- name: "{of} as {type}"
  for:
    kind:
    - {at: "{roles}", of: role}
    - {at: "{rolebindings}", of: rolebinding}
    - {at: "{clusterroles}", of: clusterrole}
    - {at: "{clusterrolebindings}", of: clusterrolebinding}
    type: [json, yaml, protobuf]
  do: POST {at}
  type: "{type}"
  body: {base: "{of}", set: {/metadata/name: "{id}-{type}"}}
- name: "{of}: {says}"
  for:
    kind:
    - {at: "{roles}", of: role}
    - {at: "{rolebindings}", of: rolebinding}
    - {at: "{clusterroles}", of: clusterrole}
    - {at: "{clusterrolebindings}", of: clusterrolebinding}
    case:
    - {says: of another kind, set: /kind, value: Frob}
    - {says: of v1beta1, set: /apiVersion, value: rbac.authorization.k8s.io/v1beta1}
    - {says: of v1alpha1, set: /apiVersion, value: rbac.authorization.k8s.io/v1alpha1}
    - {says: of the internal version, set: /apiVersion, value: rbac.authorization.k8s.io/__internal}
    - {says: of a version that never was, set: /apiVersion, value: rbac.authorization.k8s.io/v2}
    - {says: an unknown field, set: /frob, value: 1}
    - {says: another namespace, set: /metadata/namespace, value: other}
    - {says: a finalizer without a domain, set: /metadata/finalizers, value: [f]}
    - {says: a label that is none, set: /metadata/labels/-a, value: b}
    - {says: rules that are no list, set: /rules, value: {}}
    - {says: subjects that are no list, set: /subjects, value: x}
  do: POST {at}?dryRun=All
  body: {base: "{of}", set: {"{set}": "{value}"}}
- name: "{of}: an unknown field, {validation}"
  for:
    kind: [{at: "{roles}", of: role, set: /rules/0/frob}, {at: "{rolebindings}", of: rolebinding, set: /subjects/0/frob}]
    validation: [Strict, Warn, Ignore]
  do: POST {at}?dryRun=All&fieldValidation={validation}
  body: {base: "{of}", set: {"{set}": 1}}
- name: in a namespace that isn't there
  do: POST {rbac}/namespaces/{ns}-none/roles
  body: {base: role}
- name: in all namespaces
  do: POST {rbac}/roles
  body: {base: role}
- name: without rights, {at}
  for: {at: ["{roles}", "{clusterroles}", "{rolebindings}", "{clusterrolebindings}"]}
  do: POST {at}
  as: bob
  body: {base: role}
