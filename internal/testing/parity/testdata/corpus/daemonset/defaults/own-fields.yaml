shows: defaults of the DaemonSet's own fields
rows: [daemonset.defaults, daemonset.create, daemonset.template.defaults]
report: 83
steps:
- name: nothing but what is needed
  do: POST {daemonsets}
  body: {base: daemonset, remove: [/metadata/labels]}
- name: read back
  do: GET {daemonsets}/x
- name: "{says}"
  for:
  - {says: labels of the template and none of its own, at: /metadata/labels, value: null}
  - {says: labels of its own, at: /metadata/labels, value: {other: label}}
  - {says: empty labels, at: /metadata/labels, value: {}}
  - {says: a strategy of null, at: /spec/updateStrategy, value: null}
  - {says: an empty strategy, at: /spec/updateStrategy, value: {}}
  - {says: an empty type, at: /spec/updateStrategy, value: {type: ""}}
  - {says: RollingUpdate and nothing more, at: /spec/updateStrategy, value: {type: RollingUpdate}}
  - {says: RollingUpdate of null, at: /spec/updateStrategy, value: {type: RollingUpdate, rollingUpdate: null}}
  - {says: an empty rolling update, at: /spec/updateStrategy, value: {rollingUpdate: {}}}
  - {says: maxUnavailable alone, at: /spec/updateStrategy, value: {rollingUpdate: {maxUnavailable: 3}}}
  - {says: maxUnavailable of null, at: /spec/updateStrategy, value: {rollingUpdate: {maxUnavailable: null, maxSurge: null}}}
  - {says: maxSurge and no maxUnavailable, at: /spec/updateStrategy, value: {rollingUpdate: {maxSurge: 0}}}
  - {says: OnDelete, at: /spec/updateStrategy, value: {type: OnDelete}}
  - {says: OnDelete with rollingUpdate of null, at: /spec/updateStrategy, value: {type: OnDelete, rollingUpdate: null}}
  - {says: minReadySeconds of null, at: /spec/minReadySeconds, value: null}
  - {says: minReadySeconds 0, at: /spec/minReadySeconds, value: 0}
  - {says: revisionHistoryLimit of null, at: /spec/revisionHistoryLimit, value: null}
  - {says: revisionHistoryLimit 0, at: /spec/revisionHistoryLimit, value: 0}
  - {says: a selector with empty parts, at: /spec/selector, value: {matchLabels: {app: x}, matchExpressions: []}}
  - {says: a status of null, at: /status, value: null}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "g1-{case}", "{at}": "{value}"}}
- name: a template image {image}
  for: {image: [img, "img:latest", "img:1", "host:5000/img"]}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "image-{case}", "/spec/template/spec/containers/0/image": "{image}"}}
- name: the stored form of the first
  etcd: {get: "/registry/daemonsets/{ns}/x"}
