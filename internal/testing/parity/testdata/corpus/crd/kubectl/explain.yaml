shows: kubectl applies, prints and explains custom resources
rows: [crd.published]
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
# kubectl reads these three documents.
- do: GET /apis
  accept: application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList
  until: {code: 200, contains: '"w{id}"'}
- do: GET /openapi/v3
  until: {code: 200, contains: "apis/{id}.example.com/v1"}
- do: GET /openapi/v3/apis/{id}.example.com/v1
  until: {code: 200, contains: Widget}
- files: {widget.yaml: {base: widget, set: {/metadata/name: y}}, unknown.yaml: {base: widget, set: {/metadata/name: z, /spec/other: 1}}}
- name: kubectl {arguments}
  for:
    arguments:
    - apply -f widget.yaml
    - apply -f unknown.yaml
    - get w{id}
    - explain widgets.spec --api-version={id}.example.com/v1
  run: kubectl {arguments}
