shows: custom resources can be listed, watched and deleted, in every version
rows: [customresource.read]
profile: custom-resources
steps:
- name: watch the definition
  do: GET /apis/apiextensions.k8s.io/v1/customresourcedefinitions?watch=true&fieldSelector=metadata.name%3Dwidgets.{id}.example.com
  watch: crd
- name: create the definition
  do: POST /apis/apiextensions.k8s.io/v1/customresourcedefinitions
  body: {base: crd, set: {/spec/versions/-: {name: v2beta1, served: true, storage: false, deprecated: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}}}
- name: it is established
  events: crd
  count: 3
- close: crd
- do: GET /apis/{id}.example.com/v1/namespaces/{ns}/widgets
  until: {code: 200}
- name: create a widget
  do: POST /apis/{id}.example.com/v1/namespaces/{ns}/widgets
  body: {base: widget}
- name: watch
  do: GET /apis/{id}.example.com/v1/namespaces/{ns}/widgets?watch=true
  watch: w
- name: the existing widget
  events: w
  count: 1
- name: create a green widget
  do: POST /apis/{id}.example.com/v1/namespaces/{ns}/widgets
  body: {base: widget, set: {/metadata/name: y, /metadata/labels: {a: b}, /spec/color: green}}
- name: list with {query}
  for: {query: [fieldSelector=spec.color%3Dgreen, fieldSelector=spec.size%3D1, labelSelector=a, limit=1]}
  do: GET /apis/{id}.example.com/v1/namespaces/{ns}/widgets?{query}
- name: list as {view}
  for: {view: [table, partial-list, yaml]}
  do: GET /apis/{id}.example.com/v1/namespaces/{ns}/widgets
  accept: "{view}"
- name: get a deprecated version
  do: GET /apis/{id}.example.com/v2beta1/namespaces/{ns}/widgets/x
- name: delete one
  do: DELETE /apis/{id}.example.com/v1/namespaces/{ns}/widgets/x
- name: delete the rest
  do: DELETE /apis/{id}.example.com/v1/namespaces/{ns}/widgets
- name: the changes
  events: w
  count: 3
