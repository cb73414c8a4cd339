shows: deleting a role whose stored data is corrupt
rows: [rbac.delete, parameter.ignorestorereaderror]
alone: true
steps:
- etcd: {put: "/registry/roles/{ns}/bad", value: not-a-proto}
- name: read it
  do: GET {roles}/bad
- name: replace it
  do: PUT {roles}/bad
  body: {base: role, set: {/metadata/name: bad}}
- name: delete it
  do: DELETE {roles}/bad
- name: delete it by force
  do: DELETE {roles}/bad?ignoreStoreReadErrorWithClusterBreakingPotential=true
- etcd: {delete: "/registry/roles/{ns}/bad"}
# A list gets 429 while the watch cache restarts.
- name: a list is answered again
  do: GET {roles}
  until: {code: 200}
