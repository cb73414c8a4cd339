shows: discovery documents
rows: [definition.apiversions]
report: 101
steps:
- name: "{path}"
  for:
    path: [/apis, /apis/apps, /apis/certificates.k8s.io, /apis/apps/v1, /apis/certificates.k8s.io/v1, /apis/rbac.authorization.k8s.io, /apis/rbac.authorization.k8s.io/v1, /apis/events.k8s.io, /apis/events.k8s.io/v1, /apis/coordination.k8s.io, /apis/coordination.k8s.io/v1, /api/v1, /apis/, /apis/apps/, /apis/apps/v1/, /apis/certificates.k8s.io/v1/]
  do: GET {path}
- name: "{path} as {as}"
  for:
    path: [/apis, /apis/apps, /apis/apps/v1, /apis/certificates.k8s.io/v1]
    as: [yaml, table, partial, "*/*", "", text/html, application/xml, "application/json;q=0.5, application/yaml;q=0.9"]
  do: GET {path}
  accept: "{as}"
- name: "{path} in protobuf"
  for: {path: [/apis/apps, /apis/certificates.k8s.io]}
  do: GET {path}
  accept: protobuf
- name: "{path} as {as}, the versions"
  for:
    path: [/api, /api/]
    as: [json, yaml, table, "*/*", "", text/html]
  do: GET {path}
  only: [/kind, /apiVersion, /versions, /serverAddressByClientCIDRs/0/clientCIDR, /code, /message]
  accept: "{as}"
- name: /api in protobuf
  do: GET /api
  accept: protobuf
  only: [/envelope, /object/versions]
- name: "{path} isn't there"
  for:
    path: [/apis/frob.io, /apis/frob.io/v1, /apis/apps/v9, /apis/apps/v1beta1, /apis/certificates.k8s.io/v9, /api/v2, /apis/apps/v1/frobs, /apis/apps/v1/daemonsets/x/y/z, /api/v1/frobs, /frob, /apis/Apps/v1, /apis/apps//v1, /apis/certificates.k8s.io/v9/certificatesigningrequests, /apis/certificates.k8s.io/v1/daemonsets, /apis/apps/v1/certificatesigningrequests]
  do: GET {path}
- name: an odd path of a list, {path}
  for: {path: ["{csrs}/?labelSelector=none", "{daemonsets}/", "/apis/apps/v1/namespaces//daemonsets?labelSelector=none", "//apis/apps/v1/namespaces/{ns}/daemonsets", "/apis/apps/v1/namespaces/{ns}/daemonsets//"]}
  do: GET {path}
- name: "{path} as nobody"
  for: {path: [/api, /apis, /apis/apps/v1, /openapi/v2, /openapi/v3, /version, /healthz, /livez, /readyz]}
  as: anonymous
  do: GET {path}
  only: [/kind, /code, /message]
- name: "{path} as bob"
  for: {path: [/api, /apis, /apis/apps, /apis/apps/v1, /apis/certificates.k8s.io/v1, /apis/frob.io/v1, /version]}
  as: bob
  do: GET {path}
  only: [/kind, /groupVersion, /name, /code, /message, /major, /minor]
