shows: unsupported methods and unknown paths
rows: [daemonset.read, daemonset.create, daemonset.status, daemonset.watch, daemonset.deletecollection]
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: "PUT {path}"
  for:
  - {path: "{daemonsets}"}
  - {path: "{all-daemonsets}"}
  do: PUT {path}
- name: "PATCH {path}"
  for:
  - {path: "{daemonsets}"}
  - {path: "{all-daemonsets}"}
  do: PATCH {path}
- name: "OPTIONS {path}"
  for:
  - {path: "{daemonsets}"}
  - {path: "{daemonsets}/x"}
  do: OPTIONS {path}
- name: "HEAD {path}"
  for:
  - {path: "{daemonsets}"}
  - {path: "{daemonsets}/x"}
  do: HEAD {path}
- name: "TRACE {path}"
  for:
  - {path: "{daemonsets}"}
  do: TRACE {path}
- name: "FROB {path}"
  for:
  - {path: "{daemonsets}"}
  do: FROB {path}
- name: "POST {path}"
  for:
  - {path: "{daemonsets}/x"}
  - {path: "{daemonsets}/x/status"}
  - {path: "{all-daemonsets}"}
  - {path: "/apis/apps/v1/watch/daemonsets"}
  do: POST {path}
- name: "DELETE {path}"
  for:
  - {path: "{daemonsets}/x/status"}
  - {path: "{all-daemonsets}"}
  - {path: "/apis/apps/v1/watch/namespaces/{ns}/daemonsets/x"}
  do: DELETE {path}
- name: "GET {path}"
  for:
  - {path: "{all-daemonsets}/x"}
  - {path: "{daemonsets}/x/scale"}
  - {path: "{daemonsets}/x/bogus"}
  - {path: "{daemonsets}/x/status/more"}
  - {path: "{daemonsets}/x/"}
  - {path: "{daemonsets}/"}
  - {path: "{daemonsets}//x"}
  - {path: "/apis/apps/v1/namespaces/{ns}/daemonset"}
  - {path: "/apis/apps/v1/namespaces/{ns}/DaemonSets"}
  - {path: "/apis/apps/v1/namespaces//daemonsets?labelSelector=none%3Dnone"}
  - {path: "/apis/apps/v1beta2/namespaces/{ns}/daemonsets"}
  - {path: "/apis/extensions/v1beta1/namespaces/{ns}/daemonsets"}
  - {path: "/apis/apps/v1/watch/namespaces/{ns}/daemonsets/x/status"}
  do: GET {path}
- name: a body with PUT {path}
  for:
  - {path: "{daemonsets}", type: json}
  do: PUT {path}
  type: "{type}"
  body: {base: daemonset}
- name: a body with PATCH {path}
  for:
  - {path: "{daemonsets}", type: merge}
  - {path: "{all-daemonsets}", type: merge}
  do: PATCH {path}
  type: "{type}"
  body: {base: daemonset}
- name: a body with POST {path}
  for:
  - {path: "{daemonsets}/x", type: json}
  do: POST {path}
  type: "{type}"
  body: {base: daemonset}
