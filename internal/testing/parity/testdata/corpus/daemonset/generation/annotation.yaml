shows: the template generation annotation changes with the template, and generation changes with the spec
rows: [daemonset.generation, daemonset.patch]
report: 5
steps:
- name: create with annotation 9 and generation 55
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/generation: 55, /metadata/annotations: {deprecated.daemonset.template.generation: "9"}}}
- for:
  - {says: annotations of null, body: {metadata: {annotations: null}}}
  - {says: the annotation 100, body: {metadata: {annotations: {deprecated.daemonset.template.generation: "100"}}}}
  - {says: the annotation of null, body: {metadata: {annotations: {deprecated.daemonset.template.generation: null}}}}
  - {says: another image, body: {spec: {template: {spec: {containers: [{name: c, image: "img:2"}]}}}}}
  - {says: minReadySeconds, body: {spec: {minReadySeconds: 5}}}
  - {says: a label and a generation, body: {metadata: {labels: {a: b}, generation: 999}}}
  - {says: the annotation zz, body: {metadata: {annotations: {deprecated.daemonset.template.generation: zz}}}}
  - {says: the annotation -1, body: {metadata: {annotations: {deprecated.daemonset.template.generation: "-1"}}}}
  - {says: another annotation, body: {metadata: {annotations: {a: b}}}}
  - {says: template and annotation, body: {metadata: {annotations: {deprecated.daemonset.template.generation: "3"}}, spec: {template: {metadata: {annotations: {a: b}}}}}}
  - {says: a label of the template, body: {spec: {template: {metadata: {labels: {more: y}}}}}}
  - {says: template and minReadySeconds, body: {spec: {minReadySeconds: 6, template: {spec: {priority: 0}}}}}
  - {says: a default said openly, body: {spec: {template: {spec: {dnsPolicy: ClusterFirst}}}}}
  - {says: a strategy, body: {spec: {updateStrategy: {type: OnDelete}}}}
  - {says: a history limit, body: {spec: {revisionHistoryLimit: 3}}}
  - {says: a status, body: {status: {numberReady: 3}}}
  steps:
  - pause: 1100ms
  - name: "{says}"
    do: PATCH {daemonsets}/x
    type: merge
    body: "{body}"
- name: a replacement without the annotation
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/annotations/n: "a replacement without the annotation"}}
- name: a replacement with annotation 77
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/annotations/n: "a replacement with annotation 77", /metadata/annotations/deprecated.daemonset.template.generation: "77"}}
- name: a replacement with annotation zz
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/annotations/n: "a replacement with annotation zz", /metadata/annotations/deprecated.daemonset.template.generation: zz}}
- name: the status with annotation 78
  do: PATCH {daemonsets}/x/status
  type: merge
  body: {metadata: {annotations: {"n": status, deprecated.daemonset.template.generation: "78"}}}
- name: create with the annotation {value}
  for: {value: [abc, "-5", "0", "+007", "", " 1", "1.5", "0x10", "9223372036854775807", "9223372036854775808"]}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{case}", /metadata/annotations: {deprecated.daemonset.template.generation: "{value}"}}}
- name: another image, where the annotation is at its end
  do: PATCH {daemonsets}/c9
  type: merge
  body: {spec: {template: {spec: {containers: [{name: c, image: "img:2"}]}}}}
- name: the stored form
  etcd: {get: "/registry/daemonsets/{ns}/x"}
