shows: a strategic merge patch whose merge key is not a string
rows: [daemonset.patch]
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: patch with {says}
  for:
  - {says: a number, item: {name: 1}}
  - {says: a map to delete, item: {name: {a: b}, $patch: delete}}
  do: PATCH {daemonsets}/x
  type: strategic
  body: {spec: {template: {spec: {containers: ["{item}"]}}}}
