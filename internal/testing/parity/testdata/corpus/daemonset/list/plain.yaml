shows: namespaced lists with selectors and in every representation
rows: [daemonset.list, parameter.selectors, content.table]
steps:
- name: an empty list as {accept}
  for: {accept: [json, yaml, protobuf, table, partial-list]}
  do: GET {daemonsets}
  accept: "{accept}"
- name: create {name}
  for:
  - {name: b, labels: {tier: front, app: x}}
  - {name: a, labels: {tier: back}}
  - {name: c.d, labels: null}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{name}", /metadata/labels: "{labels}"}}
- name: list as {accept}
  for: {accept: [json, yaml, protobuf, table, partial-list, partial, "*/*", application/xml, "application/json;as=Table;v=v1;g=meta.k8s.io,application/json"]}
  do: GET {daemonsets}
  accept: "{accept}"
- name: labels {says}
  for: &labels
  - {says: equal, selector: tier=front}
  - {says: equal in the other way, selector: tier==front}
  - {says: not equal, selector: tier!=front}
  - {says: in a set, selector: "tier in (front,back)"}
  - {says: not in a set, selector: "tier notin (front)"}
  - {says: there, selector: tier}
  - {says: not there, selector: "!tier"}
  - {says: two of them, selector: "app=x,tier=front"}
  - {says: greater, selector: "tier>1"}
  - {says: empty, selector: ""}
  - {says: that can't be parsed, selector: "tier in front"}
  - {says: with a key that is wrong, selector: "-a=b"}
  - {says: with a value that is wrong, selector: "tier=a b"}
  do: GET {daemonsets}
  query: {labelSelector: "{selector}"}
  accept: partial-list
- name: fields {says}
  for:
  - {says: of one name, selector: metadata.name=a}
  - {says: of another name, selector: metadata.name!=a}
  - {says: of the namespace, selector: "metadata.namespace={ns}"}
  - {says: of another namespace, selector: metadata.namespace=other}
  - {says: of name and namespace, selector: "metadata.name=a,metadata.namespace={ns}"}
  - {says: of a name twice, selector: "metadata.name=a,metadata.name=b"}
  - {says: of the spec, selector: spec.minReadySeconds=0}
  - {says: that are unknown, selector: frob=1}
  - {says: without an operator, selector: metadata.name}
  - {says: empty, selector: ""}
  do: GET {daemonsets}
  query: {fieldSelector: "{selector}"}
  accept: partial-list
- name: both selectors
  do: GET {daemonsets}
  query: {labelSelector: tier, fieldSelector: metadata.name=b}
- name: one by one
  do: GET {daemonsets}?limit=1
  save: {next: /metadata/continue}
- name: the next
  do: GET {daemonsets}?limit=1
  query: {continue: "{next}"}
- name: the rest
  do: GET {daemonsets}
  query: {continue: "{next}"}
- name: the first as a table
  do: GET {daemonsets}?limit=1
  accept: table
