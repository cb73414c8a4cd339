shows: request and response content types for create
rows: [daemonset.create, content.in, content.out]
steps:
- name: sent as {says}
  for:
  - {says: JSON, type: json}
  - {says: JSON with a charset, type: "application/json; charset=utf-8"}
  - {says: YAML, type: yaml}
  - {says: protobuf, type: protobuf}
  - {says: no type, type: ""}
  - {says: text, type: text/plain}
  - {says: XML, type: application/xml}
  - {says: a merge patch, type: merge}
  - {says: JSON in capitals, type: APPLICATION/JSON}
  - {says: a type that can't be read, type: "a;;b"}
  do: POST {daemonsets}
  type: "{type}"
  body: {base: daemonset, set: {/metadata/name: "sent-{case}"}}
- name: answered as {says}
  for:
  - {says: whatever there is, accept: "*/*"}
  - {says: any application, accept: application/*}
  - {says: nothing named, accept: ""}
  - {says: YAML, accept: yaml}
  - {says: protobuf, accept: protobuf}
  - {says: a table, accept: table}
  - {says: metadata, accept: partial}
  - {says: a list of metadata, accept: partial-list}
  - {says: XML, accept: application/xml}
  - {says: text, accept: text/plain}
  - {says: "XML, or else JSON", accept: "application/xml, application/json;q=0.5"}
  do: POST {daemonsets}
  accept: "{accept}"
  body: {base: daemonset, set: {/metadata/name: "answered-{case}"}}
- name: what was refused for its answer is stored or not
  do: GET {daemonsets}?fieldSelector=metadata.name%3Danswered-c9
