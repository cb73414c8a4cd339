shows: ConfigMaps and Secrets validate their names, keys and size
rows: [data.create]
steps:
- for: [{kind: configmap, at: "{configmaps}"}, {kind: secret, at: "{secrets}"}]
  steps:
  - name: create a {kind} with {says}
    for:
    - {says: no data, field: /data, value: null}
    - {says: empty data, field: /data, value: {}}
    - {says: empty values, field: /data, value: {a: "", b: null}}
    - {says: unusual keys, field: /data, value: {.a: "", A_b-c.d: ""}}
    - {says: a slash in a key, field: /data, value: {a/b: ""}}
    - {says: an empty key, field: /data, value: {"": ""}}
    - {says: a key that starts with two dots, field: /data, value: {..a: ""}}
    - {says: a number as a value, field: /data/a, value: 1}
    - {says: a value that is not base64, field: /data/a, value: "<é>"}
    - {says: too much data, field: /data/b, value: "{repeat:1398100:A}"}
    - {says: binaryData, field: /binaryData, value: {b: AP8=}}
    - {says: a duplicate key in binaryData, field: /binaryData, value: {a: AP8=}}
    - {says: an invalid key in binaryData, field: /binaryData, value: {"a b": AP8=}}
    - {says: an invalid name, field: /metadata/name, value: A_b}
    - {says: no name, field: /metadata/name, value: ""}
    - {says: an unqualified finalizer, field: /metadata/finalizers, value: [x]}
    - {says: a generation, field: /metadata/generation, value: 7}
    do: POST {at}?dryRun=All
    body: {base: "{kind}", set: {"{field}": "{value}"}}
  - name: create a {kind} in {type}
    for: {type: [json, yaml, protobuf]}
    do: POST {at}
    type: "{type}"
    body: {base: "{kind}", set: {/metadata/name: "{type}"}}
  - name: create a {kind} that exists
    do: POST {at}
    body: {base: "{kind}", set: {/metadata/name: json}}
  - name: create a {kind} by PUT
    do: PUT {at}/x
    body: {base: "{kind}"}
  - name: create a {kind} in a missing namespace
    do: POST {namespaces}/{id}-none/{kind}s
    body: {base: "{kind}"}
