shows: CBOR is unsupported when the feature gate is off
rows: [content.in, content.out]
steps:
- name: create
  do: POST {daemonsets}
  type: cbor
  body: {base: daemonset}
- name: accept {accept}
  for: {accept: [cbor, "application/cbor, application/json;q=0.1"]}
  do: GET {daemonsets}
  accept: "{accept}"
- name: a watch as a sequence
  do: GET {daemonsets}?watch=true&timeoutSeconds=1
  accept: application/cbor-seq
- name: apply
  do: PATCH {daemonsets}/x?fieldManager=m
  type: apply-cbor
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}}
- name: options of a deletion
  do: DELETE {daemonsets}/x
  type: cbor
  body: {apiVersion: v1, kind: DeleteOptions, dryRun: [All]}
