shows: ConfigMaps and Secrets in every representation, and as stored
rows: [data.read, content.out]
steps:
- for: [{kind: configmap, at: "{configmaps}"}, {kind: secret, at: "{secrets}"}]
  steps:
  - name: create {kind} {name}
    for: {name: [a, b]}
    do: POST {at}
    body: {base: "{kind}", set: {/metadata/name: "{name}", /metadata/labels: {id: "{id}"}, /binaryData: {b: AP8=}, /type: "example.com/{name}"}}
  - name: read {kind}s{path} as {accept}
    for: {path: [/a, ""], accept: [json, yaml, protobuf, table]}
    do: GET {at}{path}
    accept: "{accept}"
  - name: list {kind}s with {q}
    for: {q: [fieldSelector=metadata.name%3Da, fieldSelector=type%3Dexample.com/b, fieldSelector=data.a%3Db, limit=1]}
    do: GET {at}?{q}
    accept: partial-list
  - name: list {kind}s in all namespaces
    do: GET /api/v1/{kind}s?labelSelector=id%3D{id}
  - name: the stored {kind}
    etcd: {get: "/registry/{kind}s/{ns}/a"}
  - name: read the missing {kind}s{path}
    for: {path: [/none, /a/status]}
    do: GET {at}{path}
  - name: read a {kind} without permission
    do: GET {at}/a
    as: bob
