shows: every operation on a missing DaemonSet returns NotFound
rows: [daemonset.read, daemonset.replace, daemonset.patch, daemonset.delete, daemonset.status]
steps:
- name: "GET {path}"
  for:
  - {path: "{daemonsets}/nope"}
  - {path: "{daemonsets}/nope/status"}
  - {path: "{daemonsets}/NOPE_1"}
  - {path: "{daemonsets}/a%20b"}
  - {path: "{daemonsets}/%C3%A9"}
  - {path: "{daemonsets}/nope?resourceVersion=0"}
  do: GET {path}
- name: "DELETE {path}"
  for:
  - {path: "{daemonsets}/nope"}
  - {path: "{daemonsets}/nope?dryRun=All"}
  do: DELETE {path}
- name: "PUT {path} with {type}"
  for:
  - {path: "{daemonsets}/nope", type: json}
  - {path: "{daemonsets}/nope/status", type: json}
  do: PUT {path}
  type: "{type}"
  body: {base: daemonset, set: {/metadata/name: nope}}
- name: "PATCH {path} with {type}"
  for:
  - {path: "{daemonsets}/nope", type: merge}
  - {path: "{daemonsets}/nope", type: strategic}
  - {path: "{daemonsets}/nope/status", type: merge}
  - {path: "{daemonsets}/nope/status?fieldManager=m", type: apply}
  do: PATCH {path}
  type: "{type}"
  body: {base: daemonset, set: {/metadata/name: nope}}
- name: a missing one as a table
  do: GET {daemonsets}/nope
  accept: table
- name: a missing one in YAML
  do: GET {daemonsets}/nope
  accept: yaml
- name: a missing one in protobuf
  do: GET {daemonsets}/nope
  accept: protobuf
