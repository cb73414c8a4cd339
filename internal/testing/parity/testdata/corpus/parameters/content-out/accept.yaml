shows: Accept header negotiation, with q values and with no acceptable type
rows: [content.out]
report: 34
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: 'one object for "{accept}"'
  for:
    accept:
    - application/json;charset=utf-8
    - application/json;q=0
    - application/json;frob=1
    - application/json;sv=v1
    - application/json; pretty=1
    - application/json;pretty=0
    - "application/yaml;pretty=1"
    - "application/yaml, application/json"
    - "application/json;q=0.1, application/yaml;q=0.9"
    - "application/yaml;q=0.5, */*;q=0.9"
    - "text/html, application/xhtml+xml, */*;q=0.1"
    - "text/html, application/yaml"
    - "application/vnd.kubernetes.protobuf, application/json"
    - "application/json, application/vnd.kubernetes.protobuf"
    - "application/vnd.kubernetes.protobuf;q=0.1, application/json;q=0.2"
    - "application/json;q=x, application/yaml;q=0.2"
    - "application/cbor, application/json"
    - application/cbor
    - application/cbor-seq
    - "APPLICATION/YAML"
    - text/html
    - text/plain
    - "*/json"
    - "*"
    - application
    - ";;"
    - ",application/yaml"
    - " application/yaml "
    - "application/json;stream=watch"
    - "application/json;stream=frob"
    - "application/json;as=Table"
    - "application/json;as=Table;v=v1"
    - "application/json;as=Table;g=meta.k8s.io;v=v9"
    - "application/json;as=Table;g=frob;v=v1"
    - "application/json;as=table;g=meta.k8s.io;v=v1"
    - "application/json;as=Frob;g=meta.k8s.io;v=v1"
    - "application/json;as=Status;g=;v=v1"
    - "application/json;as=DaemonSet;g=apps;v=v1"
    - "application/json;as=Table;g=meta.k8s.io;v=v9, application/json"
    - "application/json;as=Frob;g=meta.k8s.io;v=v1, application/yaml"
    - "*/*;as=PartialObjectMetadata;g=meta.k8s.io;v=v1"
    - "application/vnd.kubernetes.protobuf;as=PartialObjectMetadata;g=meta.k8s.io;v=v1"
    - "application/vnd.kubernetes.protobuf;as=Table;g=meta.k8s.io;v=v1"
    - "application/yaml;as=PartialObjectMetadata;g=meta.k8s.io;v=v1"
    - "application/yaml;as=Table;g=meta.k8s.io;v=v1"
    - "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1beta1"
    - "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1;profile=x"
  do: GET {daemonsets}/x
  accept: "{accept}"
- name: 'the list for "{accept}"'
  for:
    accept: [partial, partial-list, "application/vnd.kubernetes.protobuf;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1", "application/vnd.kubernetes.protobuf;as=PartialObjectMetadata;g=meta.k8s.io;v=v1", text/html, "", yaml, protobuf, "application/yaml;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1", "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1beta1"]
  do: GET {daemonsets}
  accept: "{accept}"
- name: two headers
  do: GET {daemonsets}/x
  headers: {Accept: [text/html, application/yaml]}
- name: what isn't there for "{accept}"
  for: {accept: [yaml, protobuf, table, partial, text/html, application/cbor, "application/json;as=Frob;g=meta.k8s.io;v=v1"]}
  do: GET {daemonsets}/missing
  accept: "{accept}"
- name: indented for {says}
  for:
  - {says: a browser, agent: Mozilla/5.0, query: ""}
  - {says: curl, agent: curl/8.0, query: ""}
  - {says: curl that says no, agent: curl/8.0, query: "?pretty=false"}
  do: GET {daemonsets}/missing{query}
  headers: {User-Agent: "{agent}"}
