shows: responses above 128 KiB and streaming lists are compressed if the client accepts gzip
rows: [content.out]
report: [23, 100]
steps:
- name: create {says}
  for:
  - {says: one of 60 KiB, n: "{repeat:60000:n}"}
  - {says: another, n: "{repeat:60000:m}"}
  - {says: a third, n: "{repeat:60000:o}"}
  do: POST {daemonsets}
  accept: partial
  body: {base: daemonset, set: {/metadata/name: "{case}", /spec/template/spec/containers/0/args: ["{n}"]}}
- name: create one of 200 KiB
  do: POST {daemonsets}
  headers: {Accept-Encoding: gzip}
  only: [/metadata/name]
  body: {base: daemonset, set: {/metadata/name: big, /metadata/labels: {size: big}, /spec/template/spec/containers/0/args: ["{repeat:200000:n}"]}}
- name: the list, Accept-Encoding {encoding}
  for: {encoding: [gzip, "gzip;q=0", "gzip;q=0.5", "deflate, gzip", deflate, "*", GZIP, identity, "br, gzip;q=1.0, *;q=0"]}
  do: GET {daemonsets}
  headers: {Accept-Encoding: "{encoding}"}
  only: [/kind]
- name: "{says}"
  for:
  - {says: a small list, at: "?limit=1", accept: json}
  - {says: the list in YAML, at: "", accept: yaml}
  - {says: the list in protobuf, at: "", accept: protobuf}
  - {says: the large object, at: /big, accept: json}
  - {says: a small object, at: /c1, accept: json}
  - {says: metadata of the list, at: "", accept: partial-list}
  - {says: a failure, at: /missing, accept: json}
  - {says: the list by its label, at: "?labelSelector=size%3Dbig", accept: json}
  do: GET {daemonsets}{at}
  accept: "{accept}"
  headers: {Accept-Encoding: gzip}
  only: [/kind, /object/kind]
- name: a replacement that is large
  do: PATCH {daemonsets}/big
  type: merge
  headers: {Accept-Encoding: gzip}
  only: [/metadata/name]
  body: {metadata: {labels: {a: b}}}
- name: a watch, {query}
  for: {query: ["resourceVersion=0&allowWatchBookmarks=true", "resourceVersion=0", "sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true"]}
  do: GET {daemonsets}?watch=true&timeoutSeconds=1&{query}
  headers: {Accept-Encoding: gzip}
  only: [/type]
