shows: content types with parameters, in different case, and unknown ones
rows: [content.in]
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: a creation as {type}
  for: {type: ["application/json;charset=us-ascii", "application/json; charset=utf-16", "application/json;charset", "application/json;", "application/json, application/yaml", "application/json;stream=watch", "application/json;as=Table;v=v1;g=meta.k8s.io", "application/yaml;a=b", "text/yaml", "application/x-yaml", "application/*", "*/*", "json/application", "application", "application/vnd.kubernetes.protobuf;stream=watch", "application/vnd.kubernetes.protobuf;type=x", "application/x-protobuf", "application/cbor", "application/cbor-seq", "application/apply-patch+yaml", "application/json-patch+json", "application/x-www-form-urlencoded", "multipart/form-data; boundary=x", "application/json; q=0"]}
  do: POST {daemonsets}?dryRun=All
  type: "{type}"
  body: {base: daemonset, set: {/metadata/name: y}}
- name: a replacement as {type}
  for: {type: ["application/JSON; charset=UTF-8", text/plain, application/cbor, merge, ";;"]}
  do: PUT {daemonsets}/x?dryRun=All
  type: "{type}"
  body: {base: daemonset}
- name: a patch as {type}
  for: {type: ["application/merge-patch+json;charset=x", "application/json-patch+json ;a=b", "application/strategic-merge-patch+json; charset=utf-8", "application/apply-patch+yaml; charset=utf-8", "APPLICATION/MERGE-PATCH+JSON", "application/apply-patch+json", "application/apply-patch+cbor", "application/merge-patch+json, application/json-patch+json", "a;;b", "application/merge-patch+yaml"]}
  do: PATCH {daemonsets}/x?fieldManager=z&dryRun=All
  type: "{type}"
  raw: '{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"x","labels":{"a":"b"}}}'
- name: options of a deletion as {type}
  for: {type: ["application/json; charset=utf-8", yaml, text/plain, application/cbor, "", ";;"]}
  do: DELETE {daemonsets}/x
  type: "{type}"
  raw: '{"kind":"DeleteOptions","apiVersion":"v1","dryRun":["All"]}'
- name: create a CSR
  do: POST {csrs}
  body: {base: csr}
- name: the approval of a CSR as {type}
  for: {type: [text/plain, application/cbor, "application/yaml; charset=utf-8"]}
  do: PUT {csrs}/{id}/approval?dryRun=All
  type: "{type}"
  body: {base: csr}
- name: no body and no type
  do: POST {daemonsets}
- name: a type twice
  do: POST {daemonsets}?dryRun=All
  headers: {Content-Type: [application/json, text/plain]}
  body: {base: daemonset, set: {/metadata/name: y}}
- name: a body that is compressed
  do: POST {daemonsets}
  headers: {Content-Encoding: gzip}
  raw64: H4sIAAAAAAAA/6uuBQBDv6ajAgAAAA==
