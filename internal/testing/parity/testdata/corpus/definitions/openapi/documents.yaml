shows: the OpenAPI documents have the schemas of the served kinds
rows: [definition.openapi]
report: [98, 100, 115]
steps:
# In aggregated mode the host merges Pinnace's groups into v2 after a delay, so this step compares only the core group.
- name: OpenAPI v2
  do: GET /openapi/v2
  only:
  - /swagger
  - /securityDefinitions
  - /definitions/io.k8s.api.core.v1.ConfigMap
  - /definitions/io.k8s.api.core.v1.Secret
  - /paths/~1api~1v1~1secrets
- name: OpenAPI v3 of ConfigMap and Secret
  do: GET /openapi/v3/api/v1
  only: [/components/schemas/io.k8s.api.core.v1.ConfigMap, /components/schemas/io.k8s.api.core.v1.Secret]
- name: OpenAPI v3 of certificates.k8s.io/v1
  do: GET /openapi/v3/apis/certificates.k8s.io/v1
  only: [/openapi, /components, /paths]
- name: OpenAPI v3 of apps/v1
  do: GET /openapi/v3/apis/apps/v1
  only: [/openapi, /components, /paths]
- name: OpenAPI v3 of rbac.authorization.k8s.io/v1
  do: GET /openapi/v3/apis/rbac.authorization.k8s.io/v1
  only: [/openapi, /components, /paths]
- name: OpenAPI v3 of {version}
  for: {version: [events.k8s.io/v1, coordination.k8s.io/v1]}
  do: GET /openapi/v3/apis/{version}
  only: [/openapi, /components, /paths]
- name: OpenAPI v3 of v1
  do: GET /openapi/v3/api/v1
  only: [/components/schemas/io.k8s.api.core.v1.Namespace, /components/schemas/io.k8s.api.core.v1.NamespaceSpec, /components/schemas/io.k8s.api.core.v1.NamespaceStatus, /components/schemas/io.k8s.api.core.v1.Event, /components/schemas/io.k8s.api.core.v1.EventSeries]
- name: OpenAPI v3, {path}
  for: {path: [/openapi/v3/apis, /openapi/v3/api, /openapi/v3/apis/certificates.k8s.io, /openapi/v3/apis/apps, /openapi/v3/version]}
  do: GET {path}
  only: [/openapi, /components/securitySchemes]
- name: OpenAPI v2 as {as}
  for:
    as: [application/yaml, text/html, "*/*", "application/*", "", application/json;charset=utf-8, "application/json;q=0.5, application/xml"]
  do: GET /openapi/v2
  only: [/swagger]
  accept: "{as}"
- name: OpenAPI v3 as {as}
  for:
    as: [application/yaml, text/html, "*/*", "application/*", "", application/json;charset=utf-8, "application/json;q=0.5, application/xml"]
  do: GET /openapi/v3/apis/certificates.k8s.io/v1
  only: [/openapi]
  accept: "{as}"
- name: OpenAPI v2 as {as}, its head
  for: {as: [application/com.github.proto-openapi.spec.v2@v1.0+protobuf, application/com.github.proto-openapi.spec.v2.v1.0+protobuf]}
  do: HEAD /openapi/v2
  accept: "{as}"
- name: OpenAPI v3 as {as}, its head
  for: {as: [application/com.github.proto-openapi.spec.v3@v1.0+protobuf, application/com.github.proto-openapi.spec.v3.v1.0+protobuf]}
  do: HEAD /openapi/v3/apis/certificates.k8s.io/v1
  accept: "{as}"
- name: POST {path}
  for: {path: [/openapi/v2, /openapi/v3/apis/apps/v1]}
  do: POST {path}
  only: [/swagger, /openapi, /code]
- name: "{path} isn't there"
  for: {path: [/openapi, /openapi/v1, /openapi/v2/apis/apps/v1, /openapi/v3/apis/frob.io/v1, /openapi/v3/apis/apps/v9, /swagger.json, /swaggerapi]}
  do: GET {path}
- name: the head of {path}
  for: {path: [/openapi/v2, /openapi/v3, /openapi/v3/, /openapi/v3/apis/apps/v1, /openapi/v3/apis/frob.io/v1]}
  do: HEAD {path}
- name: another tag, {path}
  for: {path: [/openapi/v2, /openapi/v3/apis/certificates.k8s.io/v1]}
  do: GET {path}
  headers: {If-None-Match: '"0123"'}
  only: [/swagger, /openapi]
- name: any tag, {path}
  for: {path: [/openapi/v2, /openapi/v3/apis/certificates.k8s.io/v1]}
  do: GET {path}
  headers: {If-None-Match: "*"}
  only: [/swagger, /openapi]
- name: changed since {when}, {path}
  for:
    path: [/openapi/v2, /openapi/v3/apis/certificates.k8s.io/v1]
    when: ["Fri, 01 Jan 2100 00:00:00 GMT", "Thu, 01 Jan 1970 00:00:00 GMT", yesterday]
  do: GET {path}
  headers: {If-Modified-Since: "{when}"}
  only: [/swagger, /openapi]
- name: as bob, {path}
  for: {path: [/openapi/v2, /openapi/v3/apis/certificates.k8s.io/v1]}
  as: bob
  do: GET {path}
  only: [/swagger, /openapi, /code]
- name: the list as bob
  as: bob
  do: HEAD /openapi/v3
- name: the list as nobody
  as: anonymous
  do: GET /openapi/v3
- name: gzip, {path}
  for: {path: [/openapi/v2, /openapi/v3/apis/apps/v1, /openapi/v3/apis/certificates.k8s.io/v1]}
  headers: {Accept-Encoding: gzip}
  do: GET {path}
  only: [/swagger, /openapi]
- name: gzip, an error
  headers: {Accept-Encoding: gzip}
  do: GET {daemonsets}/none
