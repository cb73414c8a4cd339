shows: a TokenReview does not authenticate an unknown token
rows: [authentication.tokenreview]
steps:
- name: "{says}"
  for:
  - {says: an unknown token, spec: {token: abc}}
  - {says: for an audience, spec: {token: abc, audiences: [me]}}
  - {says: no token, spec: {}}
  - {says: an empty token, spec: {token: ""}}
  - {says: a blank, spec: {token: " "}}
  - {says: what looks like a JWT, spec: {token: eyJhbGciOiJSUzI1NiJ9.eyJpc3MiOiJ4In0.c2ln}}
  - {says: audiences of a wrong type, spec: {token: a, audiences: x}}
  do: POST /apis/authentication.k8s.io/v1/tokenreviews
  body: {apiVersion: authentication.k8s.io/v1, kind: TokenReview, spec: "{spec}"}
- name: a status that nobody believes
  do: POST /apis/authentication.k8s.io/v1/tokenreviews
  body: {spec: {token: abc}, status: {authenticated: true, user: {username: eve}}}
- name: metadata come back
  do: POST /apis/authentication.k8s.io/v1/tokenreviews
  body: {metadata: {name: x, labels: {a: b}}, spec: {token: abc}}
- name: somebody without rights
  as: bob
  do: POST /apis/authentication.k8s.io/v1/tokenreviews
  body: {spec: {token: abc}}
- name: a list
  do: GET /apis/authentication.k8s.io/v1/tokenreviews
