shows: the aggregated discovery document and its ETag
rows: [definition.apiversions]
steps:
- name: "{path} as {as}"
  for:
    path: [/api, /apis]
    as:
    - application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList
    - application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json
    - application/json;g=apidiscovery.k8s.io;v=v2beta1;as=APIGroupDiscoveryList,application/json
    - application/json;g=apidiscovery.k8s.io;v=v2beta1;as=APIGroupDiscoveryList
    - application/json;g=apidiscovery.k8s.io;v=v3;as=APIGroupDiscoveryList
    - application/json;g=apidiscovery.k8s.io;v=v3;as=APIGroupDiscoveryList,application/json
    - application/json;g=frob.io;v=v2;as=APIGroupDiscoveryList
    - application/json;g=apidiscovery.k8s.io;v=v2;as=Table
    - application/yaml;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList
    - application/json;profile=nopeer;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList
  do: GET {path}
  accept: "{as}"
  only: [/kind, /apiVersion, /metadata, /items, /groups, /versions, /code, /message]
- name: one group as an aggregated document
  do: GET /apis/apps
  accept: application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList
- name: one version as an aggregated document
  do: GET /apis/apps/v1
  accept: application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList
- name: another tag, {path}
  for: {path: [/api, /apis]}
  do: GET {path}
  accept: application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList
  headers: {If-None-Match: '"0123"'}
- name: any tag, {path}
  for: {path: [/api, /apis]}
  do: GET {path}
  accept: application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList
  headers: {If-None-Match: "*"}
- name: indented, {path}
  for: {path: [/api, /apis]}
  do: GET {path}?pretty=true
  accept: application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList
