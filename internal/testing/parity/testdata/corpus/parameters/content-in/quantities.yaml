shows: invalid quantities in every position where the decoder first encounters them
rows: [content.in, definition.quantity]
report: 58
steps:
- name: a request of {says}
  for:
  - {says: "96MB of memory", resource: memory, value: 96MB}
  - {says: "1gi of memory", resource: memory, value: 1gi}
  - {says: a true cpu, resource: cpu, value: true}
  - {says: no cpu, resource: cpu, value: ""}
  - {says: a negative cpu, resource: cpu, value: "-1"}
  - {says: a fraction of Gi, resource: memory, value: 0.9Gi}
  - {says: milli-bytes, resource: memory, value: 400m}
  - {says: a null cpu, resource: cpu, value: null}
  - {says: a cpu that is a number, resource: cpu, value: 0.25}
  - {says: a cpu with an exponent, resource: cpu, value: "2e-3"}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/containers/0/resources/requests/{resource}": "{value}"}}
