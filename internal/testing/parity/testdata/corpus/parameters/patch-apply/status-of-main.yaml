shows: applying to the main resource owns no status fields
rows: [patch.apply, definition.fieldsv1]
report: 41
steps:
- name: apply with a status
  do: PATCH {daemonsets}/x?fieldManager=m
  type: apply
  body: {base: daemonset, set: {/status: {numberReady: 4}}}
- name: apply with a status again
  do: PATCH {daemonsets}/x?fieldManager=m
  type: apply
  body: {base: daemonset, set: {/status: {numberReady: 5}}}
- name: create with a status
  do: POST {daemonsets}?fieldManager=m
  body: {base: daemonset, set: {/metadata/name: y, /status: {numberReady: 4}}}
