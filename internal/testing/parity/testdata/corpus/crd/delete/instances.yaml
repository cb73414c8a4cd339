shows: a definition is established, stored, changed, and deleted with its objects
rows: [crd.definition]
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
- name: create a widget
  do: POST /apis/{id}.example.com/v1/namespaces/{ns}/widgets
  body: {base: widget}
- name: as a table
  do: GET /apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.{id}.example.com
  accept: table
- name: the keys of its objects
  etcd: {list: "/registry/{id}.example.com/"}
- name: a stored object
  etcd: {get: "/registry/{id}.example.com/widgets/{ns}/x"}
- name: change the scope
  do: PATCH /apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.{id}.example.com
  type: merge
  body: {spec: {scope: Cluster}}
- name: delete the definition
  do: DELETE /apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.{id}.example.com
- name: it is finalized
  events: crd
  count: 3
- name: no object is left
  etcd: {list: "/registry/{id}.example.com/"}
