shows: a definition appears in discovery and OpenAPI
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
- name: read it back
  do: GET /apis/{id}.example.com/v1/namespaces/{ns}/widgets/x
- do: GET {path}
  for: {path: ["/apis/{id}.example.com", "/apis/{id}.example.com/v1", "/openapi/v3/apis/{id}.example.com/v1"]}
  until: {code: 200}
- name: get {path}
  for: {path: ["/apis/{id}.example.com", "/apis/{id}.example.com/v1", "/openapi/v3/apis/{id}.example.com/v1", /apis/apiextensions.k8s.io, /apis/apiextensions.k8s.io/v1, "/apis/{id}.example.com/v2", "/apis/{id}.example.com/v1/gadgets"]}
  do: GET {path}
