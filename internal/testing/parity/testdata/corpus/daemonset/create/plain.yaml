shows: create returns the stored object, and fails the second time
rows: [daemonset.create, daemonset.read]
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: create again
  do: POST {daemonsets}
  body: {base: daemonset}
- name: create again, another spec
  do: POST {daemonsets}
  body: {base: daemonset, set: {/spec/minReadySeconds: 4}}
- name: create again, a wrong one
  do: POST {daemonsets}
  body: {base: daemonset, set: {/spec/minReadySeconds: -4}}
- name: create again, not really
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset}
- name: read
  do: GET {daemonsets}/x
- name: the stored form
  etcd: {get: "/registry/daemonsets/{ns}/x"}
- name: parameters that nobody knows
  do: POST {daemonsets}?frob=1&watch=true&labelSelector=a
  body: {base: daemonset, set: {/metadata/name: y}}
- name: a parameter of a wrong type
  do: POST {daemonsets}?pretty=maybe
  body: {base: daemonset, set: {/metadata/name: z}}
