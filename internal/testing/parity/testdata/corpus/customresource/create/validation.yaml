shows: custom resources are pruned, defaulted and validated
rows: [customresource.write]
profile: custom-resources
steps:
- name: watch the definition
  do: GET /apis/apiextensions.k8s.io/v1/customresourcedefinitions?watch=true&fieldSelector=metadata.name%3Dwidgets.{id}.example.com
  watch: crd
- name: create the definition
  do: POST /apis/apiextensions.k8s.io/v1/customresourcedefinitions
  body: {base: crd}
- name: it is established
  events: crd
  count: 3
- close: crd
- do: GET /apis/{id}.example.com/v1/namespaces/{ns}/widgets
  until: {code: 200}
- name: create a widget
  do: POST /apis/{id}.example.com/v1/namespaces/{ns}/widgets
  body: {base: widget}
- name: create with {says}
  for:
  - {says: an unknown field, spec: {size: 1, other: 1}}
  - {says: a missing field, spec: {}}
  - {says: a wrong type, spec: {size: text}}
  - {says: a value outside the enum, spec: {size: 1, color: blue}}
  - {says: a duplicate in a set, spec: {size: 1, tags: [a, a]}}
  - {says: a broken rule, spec: {size: 10}}
  do: POST /apis/{id}.example.com/v1/namespaces/{ns}/widgets
  body: {base: widget, set: {/metadata/name: "{case}", /spec: "{spec}"}}
- name: create with an unknown field, strictly
  do: POST /apis/{id}.example.com/v1/namespaces/{ns}/widgets?fieldValidation=Strict
  body: {base: widget, set: {/metadata/name: strict, /spec/other: 1}}
- name: create from YAML in a dry run
  do: POST /apis/{id}.example.com/v1/namespaces/{ns}/widgets?dryRun=All
  type: yaml
  body: {base: widget, set: {/metadata/name: dry}}
- name: create from malformed JSON
  do: POST /apis/{id}.example.com/v1/namespaces/{ns}/widgets
  raw: '{"kind": '
- name: create in a missing namespace
  do: POST /apis/{id}.example.com/v1/namespaces/{id}/widgets
  body: {base: widget}
- name: create without permission
  do: POST /apis/{id}.example.com/v1/namespaces/{ns}/widgets
  as: nobody
  body: {base: widget}
- name: create again
  do: POST /apis/{id}.example.com/v1/namespaces/{ns}/widgets
  body: {base: widget}
