shows: only one of five concurrent creates succeeds
rows: [daemonset.create]
steps:
- name: the same name five times
  do: POST {daemonsets}
  together: 5
  body: {base: daemonset}
- name: there is one
  do: GET {daemonsets}
- name: names of their own
  do: POST {daemonsets}
  together: 5
  only: [/kind, /metadata/generation]
  body: {base: daemonset, set: {/metadata/name: "y{copy}"}}
- name: there are six
  do: GET {daemonsets}
  accept: partial-list
  only: [/items/0/metadata/name, /items/1/metadata/name, /items/2/metadata/name, /items/3/metadata/name, /items/4/metadata/name, /items/5/metadata/name, /items/6]
