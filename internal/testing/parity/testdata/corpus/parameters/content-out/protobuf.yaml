shows: protobuf requests and responses for objects, lists, errors, updates and watches
rows: [content.out, content.in]
report: 35
steps:
- name: create a DaemonSet in protobuf
  do: POST {daemonsets}
  type: protobuf
  accept: protobuf
  body: {base: daemonset, set: {/metadata/annotations: {a: "<b>"}, /spec/template/spec/containers/0/resources: {limits: {cpu: "1.50", memory: 1Gi}}}}
- name: create a CSR in protobuf
  do: POST {csrs}
  type: protobuf
  accept: protobuf
  body: {base: csr}
- name: read {at}
  for: {at: ["{daemonsets}/x", "{daemonsets}/x/status", "{daemonsets}", "{csrs}/{id}", "{csrs}/{id}/approval", "{csrs}?fieldSelector=metadata.name={id}", "{daemonsets}/missing", "{csrs}/{id}-missing", "{daemonsets}?limit=x"]}
  do: GET {at}
  accept: protobuf
- name: read as JSON
  do: GET {daemonsets}/x
  save: {x: ""}
- name: put back in protobuf
  do: PUT {daemonsets}/x
  type: protobuf
  accept: protobuf
  body: {base: "{x}"}
- name: put back as the status, in protobuf
  do: PUT {daemonsets}/x/status
  type: protobuf
  body: {base: "{x}", set: {/status/numberReady: 5}}
- name: a conflict in protobuf
  do: PUT {daemonsets}/x
  type: protobuf
  accept: protobuf
  body: {base: "{x}", set: {/spec/minReadySeconds: 5}}
- name: JSON that says it is protobuf
  do: POST {daemonsets}
  type: application/vnd.kubernetes.protobuf
  raw: '{"kind":"DaemonSet"}'
- name: an invalid one in protobuf
  do: POST {daemonsets}
  type: protobuf
  accept: protobuf
  body: {base: daemonset, set: {/metadata/name: "a b", /spec/minReadySeconds: -1}}
- name: another kind in protobuf
  do: POST {daemonsets}
  type: protobuf
  body: {base: controllerrevision}
- name: a CSR to the DaemonSets, in protobuf
  do: POST {daemonsets}
  type: protobuf
  body: {base: csr}
- name: protobuf answered as {accept}
  for: {accept: [yaml, table, partial, "application/vnd.kubernetes.protobuf;as=PartialObjectMetadata;g=meta.k8s.io;v=v1", "application/vnd.kubernetes.protobuf;as=Table;g=meta.k8s.io;v=v1"]}
  do: POST {daemonsets}?dryRun=All
  type: protobuf
  accept: "{accept}"
  body: {base: daemonset, set: {/metadata/name: y}}
- name: strictly, in protobuf
  do: POST {daemonsets}?dryRun=All&fieldValidation=Strict
  type: protobuf
  body: {base: daemonset, set: {/metadata/name: y}}
- name: a patch answered in protobuf
  do: PATCH {daemonsets}/x?fieldManager=z
  type: merge
  accept: protobuf
  body: {metadata: {labels: {p: b}}}
- name: a watch of {at} in protobuf
  for: {at: ["{daemonsets}", "{csrs}"]}
  do: GET {at}?watch=true&resourceVersion=0&timeoutSeconds=1&labelSelector=nope%3Dnothing
  accept: application/vnd.kubernetes.protobuf;stream=watch
- name: a watch in protobuf with an object
  do: GET {daemonsets}?watch=true&resourceVersion=0&timeoutSeconds=1
  accept: protobuf
- name: a deletion in protobuf
  do: DELETE {daemonsets}/x
  accept: protobuf
