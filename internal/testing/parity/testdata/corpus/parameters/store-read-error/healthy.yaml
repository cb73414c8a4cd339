shows: a readable object cannot be deleted as corrupt
rows: [parameter.ignorestorereaderror]
report: 79
steps:
- name: a DaemonSet
  do: POST {daemonsets}
  body: {base: daemonset}
- name: a CSR
  do: POST {csrs}
  body: {base: csr, set: {/metadata/labels: {id: "{id}"}}}
- name: delete a {what}, {says}
  for:
    of:
    - {what: DaemonSet, path: "{daemonsets}/x"}
    - {what: CSR, path: "{csrs}/{id}"}
    - {what: DaemonSet that isn't there, path: "{daemonsets}/none"}
    how:
    - {says: it can be read, q: ignoreStoreReadErrorWithClusterBreakingPotential=true}
    - {says: and a grace period, q: ignoreStoreReadErrorWithClusterBreakingPotential=true&gracePeriodSeconds=0}
    - {says: and orphans, q: ignoreStoreReadErrorWithClusterBreakingPotential=true&orphanDependents=true}
    - {says: and a policy, q: ignoreStoreReadErrorWithClusterBreakingPotential=true&propagationPolicy=Background}
    - {says: and not really, q: ignoreStoreReadErrorWithClusterBreakingPotential=true&dryRun=All}
    - {says: of a word, q: ignoreStoreReadErrorWithClusterBreakingPotential=maybe&dryRun=All}
  do: DELETE {path}?{q}
- name: delete, {says} in the body
  for:
  - {says: it can be read, body: {ignoreStoreReadErrorWithClusterBreakingPotential: true}}
  - {says: and a uid, body: {ignoreStoreReadErrorWithClusterBreakingPotential: true, preconditions: {uid: nope}}}
  - {says: and all there is, body: {ignoreStoreReadErrorWithClusterBreakingPotential: true, preconditions: {uid: nope}, gracePeriodSeconds: 1, orphanDependents: false, propagationPolicy: Orphan, dryRun: [All]}}
  - {says: of a text, body: {ignoreStoreReadErrorWithClusterBreakingPotential: "true"}}
  do: DELETE {daemonsets}/x
  body: "{body}"
- name: delete a collection, {says}
  for:
  - {says: "true", q: ignoreStoreReadErrorWithClusterBreakingPotential=true}
  - {says: "false", q: ignoreStoreReadErrorWithClusterBreakingPotential=false}
  do: DELETE {daemonsets}?labelSelector=none&{q}
- name: delete as bob
  as: bob
  do: DELETE {daemonsets}/x?ignoreStoreReadErrorWithClusterBreakingPotential=true
- name: a read and the parameter
  do: GET {daemonsets}/x?ignoreStoreReadErrorWithClusterBreakingPotential=true
- name: false is like nothing
  do: DELETE {daemonsets}/x?ignoreStoreReadErrorWithClusterBreakingPotential=false
