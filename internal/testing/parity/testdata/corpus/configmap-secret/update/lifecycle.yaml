shows: updates and deletions of ConfigMaps and Secrets, and their watch events
rows: [data.update, data.delete, data.watch]
steps:
- for: [{kind: configmap, at: "{configmaps}"}, {kind: secret, at: "{secrets}"}]
  steps:
  - name: create a {kind}
    do: POST {at}
    body: {base: "{kind}"}
    save: {created: "", rv: /metadata/resourceVersion}
  - {watch: w, name: "watch {kind}s", do: "GET {at}?watch=true&resourceVersion={rv}"}
  - name: replace the {kind} without a change
    do: PUT {at}/x
    body: {base: "{created}"}
  - name: replace the {kind} unconditionally
    do: PUT {at}/x
    body: {base: "{kind}", set: {/data/b: dHdv}}
  - name: replace the {kind} with a stale copy
    do: PUT {at}/x
    body: {base: "{created}"}
  - name: patch the {kind}, {type}
    for:
    - {type: merge, patch: {data: {a: null}}}
    - {type: strategic, patch: {data: {c: dHdv}}}
    - {type: json-patch, patch: [{op: move, from: /data/b, path: /data/a}]}
    do: PATCH {at}/x
    type: "{type}"
    body: "{patch}"
  - name: apply the {kind} with force={force}
    for: {force: ["false", "true"]}
    do: PATCH {at}/x?fieldManager=m&force={force}
    type: apply
    body: {base: "{kind}"}
  - name: delete the {kind}
    do: DELETE {at}/x
  - name: apply a new {kind}
    do: PATCH {at}/x?fieldManager=m
    type: apply
    body: {base: "{kind}"}
  - name: delete all {kind}s
    do: DELETE {at}
  - {name: "{kind} events", events: w, count: 8}
  - {name: "no more {kind} events", close: w}
