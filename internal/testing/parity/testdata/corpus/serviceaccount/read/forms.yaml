shows: a ServiceAccount in every representation, and as stored
rows: [serviceaccount.read]
profile: custom-resources
steps:
- name: create
  do: POST {namespaces}/{ns}/serviceaccounts
  body: {base: serviceaccount, set: {/secrets: [{name: a}]}}
- name: read {path} as {accept}
  for:
    path: [/x, ""]
    accept: [json, protobuf, table]
  do: GET {namespaces}/{ns}/serviceaccounts{path}
  accept: "{accept}"
- name: list by an unknown field
  do: GET {namespaces}/{ns}/serviceaccounts?fieldSelector=secrets%3Da
- name: what is stored
  etcd: {get: "/registry/serviceaccounts/{ns}/x"}
- name: kubectl {args}
  run: kubectl {args}
  for:
    args: [create sa y, get sa, explain sa.secrets, "api-resources --no-headers -o wide | grep ^serviceaccounts | tr -s ' '"]
