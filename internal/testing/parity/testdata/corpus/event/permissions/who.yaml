shows: each group is authorized separately, although the Events are the same
rows: [event.read, event.list, event.create, event.groups]
steps:
- name: a role that reads Events of {group}, and writes those of the other
  for: [{group: the core group, name: core, read: "", write: events.k8s.io}]
  do: POST {roles}
  only: [/kind, /rules]
  body: {base: role, set: {/metadata/name: "{name}", /rules: [{apiGroups: ["{read}"], resources: [events], verbs: [get, list, watch]}, {apiGroups: ["{write}"], resources: [events], verbs: [create, patch]}]}}
- name: for a user
  do: POST {rolebindings}
  only: [/kind]
  body: {metadata: {name: core}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: core}, subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "u{id}"}]}
- do: POST /apis/authorization.k8s.io/v1/selfsubjectrulesreviews
  as: "u{id}"
  body: {spec: {namespace: "{ns}"}}
  until: {code: 201, contains: '"events"'}
- name: he creates one at {at}
  for: [{at: "{events}", base: event}, {at: "{new-events}", base: new-event}]
  as: "u{id}"
  do: POST {at}
  body: {base: "{base}"}
- name: he reads {at}
  for: {at: ["{events}", "{new-events}", "{events}/e", "{new-events}/e", "{all-events}"]}
  as: "u{id}"
  do: GET {at}
- name: he applies one that isn't there, {at}
  for: [{at: "{events}", base: event}, {at: "{new-events}", base: new-event}]
  as: "u{id}"
  do: PATCH {at}/applied?fieldManager=m
  type: apply
  body: {base: "{base}", set: {/metadata/name: applied}}
- name: he replaces one, {at}
  for: [{at: "{events}", base: event}, {at: "{new-events}", base: new-event}]
  as: "u{id}"
  do: PUT {at}/e
  body: {base: "{base}"}
- name: nobody creates one, {at}
  for: [{at: "{events}", base: event}, {at: "{new-events}", base: new-event}]
  as: anonymous
  do: POST {at}
  body: {base: "{base}"}
