shows: bundles are stored as v1beta1, and stored anchors are not validated again
rows: [bundle.stored]
steps:
- name: create
  do: POST {bundles}
  body: {base: clustertrustbundle}
- name: the stored bytes
  etcd: {get: "/registry/clustertrustbundles/{id}"}
- steps:
  - name: store invalid anchors as {version}
    etcd:
      put: "/registry/clustertrustbundles/{id}{version}"
      value: '{"apiVersion":"certificates.k8s.io/{version}","kind":"ClusterTrustBundle","metadata":{"name":"{id}{version}","uid":"u"},"spec":{"trustBundle":"text"}}'
  - name: read what is stored as {version}
    do: GET {bundles}/{id}{version}
  # The patch starts from the object in the watch cache.
  - do: GET {bundles}/{id}{version}?resourceVersion=0
    until: {code: 200}
  - name: label what is stored as {version}
    do: PATCH {bundles}/{id}{version}
    type: merge
    body: {metadata: {labels: {a: b}}}
  - name: the bytes that replace {version}
    etcd: {get: "/registry/clustertrustbundles/{id}{version}"}
  for: {version: [v1alpha1, v1beta1, v1]}
