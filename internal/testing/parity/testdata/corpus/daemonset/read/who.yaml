shows: a user without permissions is forbidden, and the message describes the request
rows: [daemonset.create, daemonset.read, daemonset.replace, daemonset.patch, daemonset.delete, daemonset.list, daemonset.deletecollection, daemonset.watch, daemonset.status]
steps:
- name: "{who} asks for {verb}"
  for:
    who: [bob, anonymous]
    request:
    - {verb: read, path: "{daemonsets}/x"}
    - {verb: list, path: "{daemonsets}"}
    - {verb: list of all namespaces, path: "{all-daemonsets}"}
    - {verb: watch, path: "{daemonsets}?watch=true"}
    - {verb: watch of one by field, path: "{daemonsets}?watch=true&fieldSelector=metadata.name%3Dx"}
    - {verb: watch by the old path, path: "/apis/apps/v1/watch/namespaces/{ns}/daemonsets/x"}
    - {verb: status, path: "{daemonsets}/x/status"}
    - {verb: a subresource that isn't there, path: "{daemonsets}/x/scale"}
    - {verb: a namespace that isn't there, path: "/apis/apps/v1/namespaces/{ns}-none/daemonsets"}
    - {verb: a revision, path: "{revisions}/x"}
  do: GET {path}
  as: "{who}"
- name: "{who} asks for {verb}"
  for:
    who: [bob, anonymous]
    request:
    - {verb: delete, path: "{daemonsets}/x"}
    - {verb: delete of many, path: "{daemonsets}"}
  do: DELETE {path}
  as: "{who}"
- name: bob sends {verb}
  for:
  - {verb: a creation, path: "{daemonsets}", type: json}
  do: POST {path}
  as: bob
  type: "{type}"
  body: {base: daemonset}
- name: bob sends {verb}
  for:
  - {verb: a replacement, path: "{daemonsets}/x", type: json}
  - {verb: a replacement of the status, path: "{daemonsets}/x/status", type: json}
  do: PUT {path}
  as: bob
  type: "{type}"
  body: {base: daemonset}
- name: bob sends {verb}
  for:
  - {verb: a patch, path: "{daemonsets}/x", type: merge}
  - {verb: a patch of the status, path: "{daemonsets}/x/status", type: merge}
  - {verb: an apply, path: "{daemonsets}/x?fieldManager=m", type: apply}
  - {verb: what isn't JSON, path: "{daemonsets}/x", type: text/plain}
  do: PATCH {path}
  as: bob
  type: "{type}"
  body: {base: daemonset}
