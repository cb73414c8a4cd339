shows: listing namespaces with field selectors and in every representation
rows: [namespace.list, namespace.columns, parameter.selectors]
steps:
- name: create {name}
  for: {name: [b, a, c]}
  do: POST {namespaces}
  body: {base: namespace, set: {/metadata/name: "{id}-{name}", /metadata/labels: {id: "{id}", name: "{name}"}}}
- name: one goes
  do: DELETE {namespaces}/{id}-c
- name: list as {accept}
  for: {accept: [json, yaml, protobuf, table, partial-list]}
  do: GET {namespaces}?labelSelector=id%3D{id}
  accept: "{accept}"
- name: list by {says}
  for:
  - {says: name, q: "name%3D{id}-a"}
  - {says: the name in metadata, q: "metadata.name%3D{id}-a"}
  - {says: both names, q: "name%3D{id}-a,metadata.name%3D{id}-b"}
  - {says: another name, q: "name!%3D{id}-a"}
  - {says: the phase Active, q: status.phase%3DActive}
  - {says: the phase Terminating, q: status.phase%3DTerminating}
  - {says: another phase, q: status.phase!%3DActive}
  - {says: a phase that is none, q: status.phase%3DFrob}
  - {says: a namespace, q: metadata.namespace%3Ddefault}
  - {says: a field that is none, q: spec.finalizers%3Dkubernetes}
  do: GET {namespaces}?labelSelector=id%3D{id}&fieldSelector={q}
- name: list by a name alone, without labels
  do: GET {namespaces}?fieldSelector=name%3D{id}-a
- name: list by the label of a name
  do: GET {namespaces}?labelSelector=kubernetes.io%2Fmetadata.name%3D{id}-a
- name: the first of two
  do: GET {namespaces}?labelSelector=id%3D{id}&limit=2
  save: {next: /metadata/continue}
- name: the rest
  do: GET {namespaces}?labelSelector=id%3D{id}&limit=2
  query: {continue: "{next}"}
- name: list without rights
  do: GET {namespaces}
  as: bob
