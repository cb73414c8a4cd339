shows: any authenticated user can check its own permissions with a SelfSubjectAccessReview
rows: [authorization.subjectaccessreview]
steps:
- name: "{who} reads schemas"
  for: {who: [admin, bob, anonymous]}
  as: "{who}"
  do: POST /apis/authorization.k8s.io/v1/selfsubjectaccessreviews
  body: {spec: {nonResourceAttributes: {verb: get, path: /openapi}}}
- name: "{says}"
  for:
  - {says: a resource, spec: {resourceAttributes: {verb: create, group: apps, resource: daemonsets, namespace: "{ns}"}}}
  - {says: about nothing, spec: {}}
  - {says: about both, spec: {resourceAttributes: {verb: get}, nonResourceAttributes: {path: /}}}
  - {says: a selector without a form, spec: {resourceAttributes: {verb: list, labelSelector: {}}}}
  - {says: a selector that can't be parsed, spec: {resourceAttributes: {verb: list, fieldSelector: {rawSelector: a b}}}}
  as: bob
  do: POST /apis/authorization.k8s.io/v1/selfsubjectaccessreviews
  body: {apiVersion: authorization.k8s.io/v1, kind: SelfSubjectAccessReview, spec: "{spec}"}
- name: with a name
  do: POST /apis/authorization.k8s.io/v1/selfsubjectaccessreviews
  body: {metadata: {name: x}, spec: {resourceAttributes: {verb: get}}}
