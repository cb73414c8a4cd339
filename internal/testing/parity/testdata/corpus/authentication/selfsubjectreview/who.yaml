shows: any user can create a SelfSubjectReview
rows: [authentication.selfsubjectreview]
steps:
- name: "{says}"
  for:
  - {says: the administrator, who: admin}
  - {says: somebody without rights, who: bob}
  - {says: nobody, who: anonymous}
  as: "{who}"
  do: POST /apis/authentication.k8s.io/v1/selfsubjectreviews
  body: {apiVersion: authentication.k8s.io/v1, kind: SelfSubjectReview}
- name: with {says}
  for:
  - {says: metadata that don't come back, body: {metadata: {name: x, labels: {a: b}}}}
  - {says: a status that nobody believes, body: {status: {userInfo: {username: eve}}}}
  - {says: an unknown field, body: {spec: {a: 1}}}
  - {says: nothing, body: {}}
  do: POST /apis/authentication.k8s.io/v1/selfsubjectreviews?fieldValidation=Strict
  body: "{body}"
- name: as {accept}
  for: {accept: [yaml, protobuf, table, partial]}
  accept: "{accept}"
  do: POST /apis/authentication.k8s.io/v1/selfsubjectreviews
  body: {}
- name: not really
  do: POST /apis/authentication.k8s.io/v1/selfsubjectreviews?dryRun=All
  body: {}
- name: "{method}"
  for: {method: [GET, PUT, PATCH, DELETE]}
  type: merge
  do: "{method} /apis/authentication.k8s.io/v1/selfsubjectreviews"
- name: one by name
  do: GET /apis/authentication.k8s.io/v1/selfsubjectreviews/x
- name: in a namespace
  do: POST /apis/authentication.k8s.io/v1/namespaces/{ns}/selfsubjectreviews
  body: {}
- name: a body of another kind
  do: POST /apis/authentication.k8s.io/v1/selfsubjectreviews
  body: {apiVersion: authentication.k8s.io/v1, kind: TokenReview, spec: {token: x}}
- name: the group
  do: GET /apis/authentication.k8s.io/v1
