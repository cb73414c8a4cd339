shows: delete with UID and resourceVersion preconditions, and unsafe deletion
rows: [daemonset.delete, parameter.delete]
steps:
- name: create
  do: POST {daemonsets}
  save: {uid: /metadata/uid, rv: /metadata/resourceVersion}
  body: {base: daemonset}
- name: its uid and an old version
  do: DELETE {daemonsets}/x
  body: {preconditions: {uid: "{uid}", resourceVersion: "1"}}
- name: another uid and its version
  do: DELETE {daemonsets}/x
  body: {preconditions: {uid: other, resourceVersion: "{rv}"}}
- name: empty preconditions that don't fit
  do: DELETE {daemonsets}/x
  body: {preconditions: {uid: "", resourceVersion: ""}}
- name: unsafe, one that can be read
  do: DELETE {daemonsets}/x?ignoreStoreReadErrorWithClusterBreakingPotential=true
- name: its uid and version, not really
  do: DELETE {daemonsets}/x
  body: {dryRun: [All], preconditions: {uid: "{uid}", resourceVersion: "{rv}"}}
- name: its uid and version
  do: DELETE {daemonsets}/x
  body: {preconditions: {uid: "{uid}", resourceVersion: "{rv}"}}
- name: again
  do: DELETE {daemonsets}/x
  body: {preconditions: {uid: "{uid}"}}
