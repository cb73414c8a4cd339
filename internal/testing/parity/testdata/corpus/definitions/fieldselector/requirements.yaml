shows: which selector requirements are passed to the authorizer
rows: [definition.fieldselectorrequirement]
steps:
- name: "{what} by {says}, as bob"
  for:
    of:
    - {what: a list of CSRs, path: "{csrs}?"}
    - {what: a watch of CSRs, path: "{csrs}?watch=1&timeoutSeconds=1&"}
    - {what: a list of DaemonSets, path: "{daemonsets}?"}
    how:
    - {says: a name, q: fieldSelector=metadata.name%3Dx}
    - {says: not a name, q: fieldSelector=metadata.name!%3Dx}
    - {says: what can't be read, q: fieldSelector=x}
    - {says: a label, q: "labelSelector=a%20in%20(b,c)"}
  as: bob
  do: GET {path}{q}
- name: delete a collection by a name, as bob
  as: bob
  do: DELETE {csrs}?fieldSelector=metadata.name%3Dx
