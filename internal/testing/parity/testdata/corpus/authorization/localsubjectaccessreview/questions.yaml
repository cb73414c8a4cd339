shows: LocalSubjectAccessReview checks a user's permissions in the request's namespace
rows: [authorization.subjectaccessreview]
steps:
- name: "{says}"
  for:
  - {says: in its namespace, in: "{ns}", about: "{ns}"}
  - {says: in its namespace but about another, in: "{ns}", about: default}
  - {says: in no namespace, in: "", about: "{ns}"}
  - {says: in another namespace, in: default, about: default}
  do: POST /apis/authorization.k8s.io/v1/namespaces/{ns}/localsubjectaccessreviews
  body: {metadata: {namespace: "{in}"}, spec: {user: bob, resourceAttributes: {verb: get, resource: pods, namespace: "{about}"}}}
- name: with more metadata
  do: POST /apis/authorization.k8s.io/v1/namespaces/{ns}/localsubjectaccessreviews
  body: {metadata: {namespace: "{ns}", name: x}, spec: {user: bob, resourceAttributes: {verb: get, namespace: "{ns}"}}}
- name: about a path
  do: POST /apis/authorization.k8s.io/v1/namespaces/{ns}/localsubjectaccessreviews
  body: {metadata: {namespace: "{ns}"}, spec: {user: bob, nonResourceAttributes: {verb: get, path: /livez}}}
- name: asked by somebody without rights
  as: bob
  do: POST /apis/authorization.k8s.io/v1/namespaces/{ns}/localsubjectaccessreviews
  body: {metadata: {namespace: "{ns}"}, spec: {user: bob, resourceAttributes: {verb: get, namespace: "{ns}"}}}
- name: outside of a namespace
  do: POST /apis/authorization.k8s.io/v1/localsubjectaccessreviews
  body: {metadata: {namespace: "{ns}"}, spec: {user: bob, resourceAttributes: {verb: get, namespace: "{ns}"}}}
