shows: a corrupt object can be deleted on explicit request
rows: [parameter.ignorestorereaderror]
report: 79
alone: true
steps:
- etcd: {put: "/registry/daemonsets/{ns}/bad", value: not-a-proto}
- name: "{says}"
  for:
  - {says: read, do: "{daemonsets}/bad"}
  - {says: read from version 0, do: "{daemonsets}/bad?resourceVersion=0"}
  - {says: its status, do: "{daemonsets}/bad/status"}
  do: GET {do}
# The watch cache stops before the corrupt object, and restarts after 30 seconds. Until then, lists fall back to etcd.
- name: "{says}, when the cache can't be filled"
  for:
  - {says: a list, do: "{daemonsets}"}
  - {says: a page, do: "{daemonsets}?limit=1"}
  do: GET {do}
- name: create over it
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: bad}}
- name: replace it
  do: PUT {daemonsets}/bad
  body: {base: daemonset, set: {/metadata/name: bad}}
- name: patch it
  do: PATCH {daemonsets}/bad
  type: merge
  body: {}
- name: delete it
  do: DELETE {daemonsets}/bad
- name: delete it by force, not really
  do: DELETE {daemonsets}/bad?ignoreStoreReadErrorWithClusterBreakingPotential=true&dryRun=All
- name: delete it by force, as bob
  as: bob
  do: DELETE {daemonsets}/bad?ignoreStoreReadErrorWithClusterBreakingPotential=true
- name: delete it by force, with a grace period
  do: DELETE {daemonsets}/bad?ignoreStoreReadErrorWithClusterBreakingPotential=true&gracePeriodSeconds=0
- name: delete it by force
  do: DELETE {daemonsets}/bad?ignoreStoreReadErrorWithClusterBreakingPotential=true
- name: is it gone
  do: GET {daemonsets}/bad
- name: delete it by force again
  do: DELETE {daemonsets}/bad?ignoreStoreReadErrorWithClusterBreakingPotential=true
# A list gets 429 while the watch cache restarts.
- name: a list is answered again
  do: GET {daemonsets}
  until: {code: 200}
- name: another can be made
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: bad}}
- etcd: {put: "/registry/certificatesigningrequests/bad-{id}", value: '{"kind":"Frob"'}
- name: read a CSR
  do: GET {csrs}/bad-{id}
- name: delete a CSR
  do: DELETE {csrs}/bad-{id}
- name: delete a CSR by force, in the body
  do: DELETE {csrs}/bad-{id}
  body: {ignoreStoreReadErrorWithClusterBreakingPotential: true}
- name: is the CSR gone
  do: GET {csrs}/bad-{id}
- name: a list of CSRs is answered again
  do: GET {csrs}
  until: {code: 200}
