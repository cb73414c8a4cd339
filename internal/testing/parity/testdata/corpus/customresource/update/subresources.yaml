shows: custom resources can be updated, patched, applied and scaled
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
- name: update without a resource version
  do: PUT /apis/{id}.example.com/v1/namespaces/{ns}/widgets/x
  body: {base: widget}
- name: patch by {kind}
  for:
  - {kind: merge, patch: {spec: {serial: a}}}
  - {kind: json-patch, patch: [{op: replace, path: /spec/size, value: 2}]}
  - {kind: strategic, patch: {spec: {size: 3}}}
  do: PATCH /apis/{id}.example.com/v1/namespaces/{ns}/widgets/x
  type: "{kind}"
  body: "{patch}"
- name: break a transition rule
  do: PATCH /apis/{id}.example.com/v1/namespaces/{ns}/widgets/x
  type: merge
  body: {spec: {serial: b}}
- name: apply with a conflict
  do: PATCH /apis/{id}.example.com/v1/namespaces/{ns}/widgets/x?fieldManager=applier
  type: apply
  body: {base: widget, set: {/spec/tags: [a]}}
- name: apply by force
  do: PATCH /apis/{id}.example.com/v1/namespaces/{ns}/widgets/x?fieldManager=applier&force=true
  type: apply
  body: {base: widget, set: {/spec/tags: [a]}}
- name: apply to create
  do: PATCH /apis/{id}.example.com/v1/namespaces/{ns}/widgets/y?fieldManager=applier
  type: apply
  body: {base: widget, set: {/metadata/name: y}}
- name: patch the status
  do: PATCH /apis/{id}.example.com/v1/namespaces/{ns}/widgets/x/status
  type: merge
  body: {spec: {size: 9}, status: {size: 1}}
- name: scale to {size}
  for: {size: [5, 10]}
  do: PATCH /apis/{id}.example.com/v1/namespaces/{ns}/widgets/x/scale
  type: merge
  body: {spec: {replicas: "{size}"}}
- name: the result
  do: GET /apis/{id}.example.com/v1/namespaces/{ns}/widgets/x
