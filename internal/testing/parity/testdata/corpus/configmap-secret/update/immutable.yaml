shows: only the metadata of an immutable ConfigMap or Secret can change
rows: [data.immutable, data.update]
steps:
- for: [{kind: configmap, at: "{configmaps}"}, {kind: secret, at: "{secrets}"}]
  steps:
  - for: [{name: filled, data: {a: b25l, empty: ""}}, {name: empty, data: {}}]
    steps:
    - name: create the {name} {kind}
      do: POST {at}
      body: &object {base: "{kind}", set: {/metadata/name: "{name}", /immutable: true, /data: "{data}"}}
    - name: replace the {name} {kind} with itself
      do: PUT {at}/{name}
      body: *object
    - name: change {says} of the {name} {kind}
      for:
      - {says: a label, patch: {metadata: {labels: {a: b}}}}
      - {says: data, patch: {data: {a: dHdv}}}
      - {says: binaryData and stringData, patch: {binaryData: {b: dHdv}, stringData: {b: two}}}
      - {says: immutable, patch: {immutable: null}}
      do: PATCH {at}/{name}
      type: merge
      body: "{patch}"
    - name: delete the {name} {kind}
      do: DELETE {at}/{name}
