shows: bodies that are not objects, in every encoding
rows: [content.in]
steps:
- name: a creation from {says}
  for:
  - {says: nothing, type: json, raw: ""}
  - {says: a space, type: json, raw: " "}
  - {says: a word, type: json, raw: x}
  - {says: an array, type: json, raw: "[]"}
  - {says: a string, type: json, raw: '""'}
  - {says: a number, type: json, raw: "5"}
  - {says: "null", type: json, raw: "null"}
  - {says: an empty object, type: json, raw: "{}"}
  - {says: half an object, type: json, raw: '{"kind":'}
  - {says: two objects, type: json, raw: "{} {}"}
  - {says: an object and a newline, type: json, raw: "{}\n"}
  - {says: a comment, type: json, raw: "{} // none"}
  - {says: single quotes, type: json, raw: "{'kind':'DaemonSet'}"}
  - {says: a kind that is a number, type: json, raw: '{"kind":5}'}
  - {says: metadata that is a word, type: json, raw: '{"metadata":"x"}'}
  - {says: an array in YAML, type: yaml, raw: "[]"}
  - {says: a word in YAML, type: yaml, raw: x}
  - {says: nothing in YAML, type: yaml, raw: ""}
  - {says: a comment in YAML, type: yaml, raw: "# nothing\n"}
  - {says: an empty document in YAML, type: yaml, raw: "---\n"}
  - {says: no YAML, type: yaml, raw: "a: b: c"}
  - {says: a tab in YAML, type: yaml, raw: "a:\n\tb: c"}
  - {says: an alias of nothing in YAML, type: yaml, raw: "a: *b"}
  - {says: JSON in YAML with a comma too many, type: yaml, raw: '{"metadata":{"name":"",},}'}
  - {says: nothing in protobuf, type: protobuf, raw: ""}
  - {says: JSON in protobuf, type: protobuf, raw: "{}"}
  - {says: only the prefix of protobuf, type: protobuf, raw: "k8s\0"}
  - {says: the prefix and what is no message, type: protobuf, raw: "k8s\0zzzz"}
  do: POST {daemonsets}
  type: "{type}"
  raw: "{raw}"
- name: a CSR from {says}
  for:
  - {says: nothing, type: json, raw: ""}
  - {says: an empty object, type: json, raw: "{}"}
  - {says: a request that is no base64, type: json, raw: '{"metadata":{"name":"x"},"spec":{"request":"%%"}}'}
  - {says: a request of numbers, type: json, raw: '{"metadata":{"name":"x"},"spec":{"request":[1,2]}}'}
  - {says: an expiration with a fraction, type: json, raw: '{"metadata":{"name":"x"},"spec":{"expirationSeconds":3600.5}}'}
  - {says: usages that are a word, type: json, raw: '{"metadata":{"name":"x"},"spec":{"usages":"any"}}'}
  - {says: a request in binary YAML, type: yaml, raw: "spec:\n  request: !!binary eA==\n"}
  - {says: only the prefix of protobuf, type: protobuf, raw: "k8s\0"}
  do: POST {csrs}
  type: "{type}"
  raw: "{raw}"
- name: create one
  do: POST {daemonsets}
  body: {base: daemonset}
- name: a replacement by {says}
  for:
  - {says: nothing, at: /x, raw: ""}
  - {says: an empty object, at: /x, raw: "{}"}
  - {says: "null", at: /x/status, raw: "null"}
  - {says: an array, at: /x/status, raw: "[]"}
  do: PUT {daemonsets}{at}
  raw: "{raw}"
