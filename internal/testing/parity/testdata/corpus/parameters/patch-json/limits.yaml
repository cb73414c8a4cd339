shows: a JSON Patch may have ten thousand operations
rows: [patch.json]
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: "{says}"
  for:
  - {says: ten thousand that are null, raw: "[{repeat:9999:null,}null]"}
  - {says: one more, raw: "[{repeat:10000:null,}null]"}
  do: PATCH {daemonsets}/x
  type: json-patch
  raw: "{raw}"
