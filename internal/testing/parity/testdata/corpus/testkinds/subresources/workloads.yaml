shows: workloads scale, pods are bound, resized and evicted, and tokens are issued
rows: [testkinds.subresources]
profile: all-kinds
steps:
- name: apply a Deployment
  do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/x?fieldManager=m
  type: apply
  body: {apiVersion: apps/v1, kind: Deployment, metadata: {name: x}, spec: {selector: {matchLabels: {app: x}}, template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: "img:1"}]}}}}
- name: scale it
  do: PATCH /apis/apps/v1/namespaces/{ns}/deployments/x/scale
  type: merge
  body: {spec: {replicas: 3}}
- name: list as {form}
  for: {form: [json, table, partial-list]}
  do: GET /apis/apps/v1/namespaces/{ns}/deployments
  accept: "{form}"
- name: create a Pod
  do: POST /api/v1/namespaces/{ns}/pods
  body: {metadata: {name: x}, spec: {containers: [{name: c, image: "img:1"}]}}
- name: bind it {says}
  for: [{says: through its subresource, path: pods/x/binding}, {says: again, path: bindings}]
  do: POST /api/v1/namespaces/{ns}/{path}
  body: {metadata: {name: x}, target: {name: absent}}
- name: add an ephemeral container
  do: PATCH /api/v1/namespaces/{ns}/pods/x/ephemeralcontainers
  type: strategic
  body: {spec: {ephemeralContainers: [{name: debug, image: "img:1"}]}}
- name: resize it without a change
  do: PATCH /api/v1/namespaces/{ns}/pods/x/resize
  type: strategic
  body: {}
- name: evict it
  do: POST /api/v1/namespaces/{ns}/pods/x/eviction
  body: {apiVersion: policy/v1, kind: Eviction, metadata: {name: x}}
- name: select it by node
  do: GET /api/v1/namespaces/{ns}/pods?fieldSelector=spec.nodeName=absent
- name: create a ServiceAccount
  do: POST /api/v1/namespaces/{ns}/serviceaccounts
  body: {metadata: {name: x}}
- name: request a token
  do: POST /api/v1/namespaces/{ns}/serviceaccounts/x/token
  body: {spec: {}}
  only: [/spec]
