shows: object and reference names can be any valid path segment
rows: [rbac.create, rbac.bindings]
steps:
- name: "{of}: a name that is {says}"
  for:
    kind:
    - {at: "{roles}", of: role}
    - {at: "{rolebindings}", of: rolebinding}
    - {at: "{clusterroles}", of: clusterrole}
    - {at: "{clusterrolebindings}", of: clusterrolebinding}
    case:
    - {says: "with colons, blanks and letters in upper case", name: "system:{id}:The Masters é"}
    - {says: with a slash, name: a/b}
    - {says: with a percent sign, name: 50%}
    - {says: a dot, name: .}
    - {says: two dots, name: ..}
    - {says: empty, name: ""}
    - {says: long, name: "{id}{repeat:300:n}"}
  do: POST {at}
  body: {base: "{of}", set: {/metadata/name: "{name}"}}
- name: "{of}: a generated name"
  for:
  - {at: "{roles}", of: role}
  - {at: "{clusterrolebindings}", of: clusterrolebinding}
  do: POST {at}
  body: {base: "{of}", remove: [/metadata/name], set: {/metadata/generateName: "{id}:"}}
- name: "{of}: the name again"
  for:
  - {at: "{roles}", of: role}
  - {at: "{clusterroles}", of: clusterrole}
  do: POST {at}
  body: {base: "{of}", set: {/metadata/name: "system:{id}:The Masters é"}}
- name: "{of}: a role whose name is {says}"
  for:
    kind: [{at: "{rolebindings}", of: rolebinding}, {at: "{clusterrolebindings}", of: clusterrolebinding}]
    case:
    - {says: with a colon, name: "system:x"}
    - {says: with a slash, name: a/b}
    - {says: a dot, name: .}
    - {says: empty, name: ""}
    - {says: nothing, name: null}
  do: POST {at}?dryRun=All
  body: {base: "{of}", set: {/roleRef/name: "{name}"}}
