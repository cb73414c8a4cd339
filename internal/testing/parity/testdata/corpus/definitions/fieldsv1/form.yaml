shows: the FieldsV1 format for list keys, set values, fields and the dot entry
rows: [definition.fieldsv1]
steps:
- name: create with all of them
  do: POST {daemonsets}?fieldManager=m
  body:
    base: daemonset
    set:
      /metadata/annotations: {a.b/c: "1", "d": "2"}
      /metadata/finalizers: [x.io/a, x.io/b]
      /metadata/ownerReferences: [{apiVersion: v1, kind: Pod, name: p, uid: u}]
      /spec/template/spec/containers/0/ports: [{containerPort: 80}, {containerPort: 80, protocol: UDP}]
      /spec/template/spec/containers/0/env: [{name: A, value: ""}, {name: B, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
      /spec/template/spec/containers/0/args: [a]
      /spec/template/spec/containers/0/resources: {limits: {cpu: "1"}, requests: {}}
      /spec/template/spec/containers/0/securityContext: {capabilities: {add: [CHOWN]}}
      /spec/template/spec/hostAliases: [{ip: 127.0.0.1, hostnames: [h]}]
      /spec/template/spec/topologySpreadConstraints: [{maxSkew: 1, topologyKey: z, whenUnsatisfiable: DoNotSchedule}]
      /spec/template/spec/tolerations: [{key: k, operator: Exists}]
      /spec/template/spec/volumes: [{name: v, emptyDir: {}}, {name: w, hostPath: {path: /w}}]
      /spec/template/spec/imagePullSecrets: [{name: s}]
      /spec/selector/matchExpressions: [{key: app, operator: Exists}]
- name: a merge patch of all by another
  do: PATCH {daemonsets}/x?fieldManager=n
  type: merge
  body: {metadata: {finalizers: [x.io/b, x.io/c], annotations: {d: null}}, spec: {template: {spec: {volumes: [{name: w, hostPath: {path: /z}}], hostAliases: null, containers: [{name: c, image: "img:1", ports: [{containerPort: 80, protocol: UDP, name: u}]}]}}}}
- name: a CSR with labels, usages and extra
  do: POST {csrs}?fieldManager=m
  body: {base: csr, set: {/metadata/labels: {a: b}, /spec/extra: {a: [b]}}}
- name: an empty label and an empty annotation
  do: POST {daemonsets}?fieldManager=m
  body: {base: daemonset, set: {/metadata/name: y, /metadata/labels: {"a": ""}, /metadata/annotations: {}}}
- name: apply with empty maps and lists
  do: PATCH {daemonsets}/z?fieldManager=m
  type: apply
  body: {base: daemonset, set: {/metadata/name: z, /metadata/labels: {}, /metadata/annotations: {a: ""}, /metadata/finalizers: [], /spec/template/spec/volumes: [], /spec/template/spec/nodeSelector: {}, /spec/template/spec/securityContext: {}, /spec/updateStrategy: {rollingUpdate: {}}}}
