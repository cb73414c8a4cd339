shows: a binding must refer to a role, and roleRef is immutable
rows: [rbac.bindings, rbac.defaults]
steps:
- name: "{of}: {says}"
  for:
    kind: [{at: "{rolebindings}", of: rolebinding}, {at: "{clusterrolebindings}", of: clusterrolebinding}]
    case:
    - {says: a ClusterRole, role: {kind: ClusterRole, name: r}}
    - {says: a Role, role: {kind: Role, name: r}}
    - {says: a Role of another group, role: {apiGroup: apps, kind: Role, name: r}}
    - {says: another kind, role: {kind: Pod, name: r}}
    - {says: no kind, role: {name: r}}
    - {says: no name, role: {kind: ClusterRole}}
    - {says: nothing, role: {}}
    - {says: null, role: null}
    - {says: a text, role: r}
  do: POST {at}
  body: {base: "{of}", set: {/metadata/name: "{id}-{case}", /roleRef: "{role}"}}
- name: "{of}: without a role"
  for:
    kind: [{at: "{rolebindings}", of: rolebinding}, {at: "{clusterrolebindings}", of: clusterrolebinding}]
  do: POST {at}
  body: {base: "{of}", remove: [/roleRef]}
- name: "{of}: the same role without its group"
  for:
    kind: [{at: "{rolebindings}", of: rolebinding}, {at: "{clusterrolebindings}", of: clusterrolebinding}]
  do: PUT {at}/{id}-c1
  body: {base: "{of}", set: {/metadata/name: "{id}-c1", /roleRef: {kind: ClusterRole, name: r}}}
- name: "{of}: {says} afterwards"
  for:
    kind: [{at: "{rolebindings}", of: rolebinding}, {at: "{clusterrolebindings}", of: clusterrolebinding}]
    case:
    - {says: another name, role: {kind: ClusterRole, name: other}}
    - {says: another kind, role: {kind: Role, name: r}}
    - {says: another group, role: {apiGroup: apps, kind: ClusterRole, name: r}}
    - {says: no name, role: {kind: ClusterRole}}
    - {says: nothing, role: {}}
  do: PUT {at}/{id}-c1
  body: {base: "{of}", set: {/metadata/name: "{id}-c1", /roleRef: "{role}", /subjects: [{kind: User}]}}
- name: "{of}: another name, as {type}"
  for:
    kind: [{at: "{rolebindings}", of: rolebinding}, {at: "{clusterrolebindings}", of: clusterrolebinding}]
    type: [merge, strategic]
  do: PATCH {at}/{id}-c1
  type: "{type}"
  body: {roleRef: {name: other}}
- name: "{of}: applied to another role"
  for:
    kind: [{at: "{rolebindings}", of: rolebinding}, {at: "{clusterrolebindings}", of: clusterrolebinding}]
  do: PATCH {at}/{id}-c1?fieldManager=m&force=true
  type: apply
  body: {base: "{of}", set: {/metadata/name: "{id}-c1"}}
