shows: objects stored by an older kube-apiserver are converted on read, and stay converted after an update
rows: [daemonset.read, daemonset.list, daemonset.patch, daemonset.watch, definition.fieldsv1]
alone: true
steps:
# stored before maxSurge existed
- etcd:
    put: "/registry/daemonsets/{ns}/surge"
    value: '{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"surge","namespace":"ns-s9cff7c1e","uid":"0b7f2c1e-0000-4000-8000-000000000001","generation":3,"creationTimestamp":"2019-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"3"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1"}]}},"updateStrategy":{"type":"OnDelete","rollingUpdate":{"maxUnavailable":1}}},"status":{}}'
# with an empty rolling update
- etcd:
    put: "/registry/daemonsets/{ns}/empty"
    value: '{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"empty","namespace":"ns-s9cff7c1e","uid":"0b7f2c1e-0000-4000-8000-000000000001","generation":3,"creationTimestamp":"2019-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"3"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1"}]}},"updateStrategy":{"type":"OnDelete","rollingUpdate":{}}},"status":{}}'
# with a rolling update
- etcd:
    put: "/registry/daemonsets/{ns}/rolling"
    value: '{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"rolling","namespace":"ns-s9cff7c1e","uid":"0b7f2c1e-0000-4000-8000-000000000001","generation":3,"creationTimestamp":"2019-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"3"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1"}]}},"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":"10%"}}},"status":{}}'
# without a strategy
- etcd:
    put: "/registry/daemonsets/{ns}/none"
    value: '{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"none","namespace":"ns-s9cff7c1e","uid":"0b7f2c1e-0000-4000-8000-000000000001","generation":3,"creationTimestamp":"2019-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"3"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1"}]}},"updateStrategy":{}},"status":{}}'
# without a template generation
- etcd:
    put: "/registry/daemonsets/{ns}/bare"
    value: '{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"bare","namespace":"ns-s9cff7c1e","uid":"0b7f2c1e-0000-4000-8000-000000000001","generation":3,"creationTimestamp":"2019-01-02T03:04:05Z"},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1"}]}},"updateStrategy":{"type":"OnDelete"}},"status":{}}'
# with a template generation in a different format
- etcd:
    put: "/registry/daemonsets/{ns}/plus"
    value: '{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"plus","namespace":"ns-s9cff7c1e","uid":"0b7f2c1e-0000-4000-8000-000000000001","generation":3,"creationTimestamp":"2019-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"+07"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1"}]}},"updateStrategy":{"type":"OnDelete"}},"status":{}}'
# stored as apps/v1beta2
- etcd:
    put: "/registry/daemonsets/{ns}/beta"
    value: '{"apiVersion":"apps/v1beta2","kind":"DaemonSet","metadata":{"name":"beta","namespace":"ns-s9cff7c1e","uid":"0b7f2c1e-0000-4000-8000-000000000001","generation":3,"creationTimestamp":"2019-01-02T03:04:05Z","annotations":{"a":"b"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1"}]}},"updateStrategy":{"type":"OnDelete","rollingUpdate":{"maxUnavailable":1}}},"status":{}}'
# stored as extensions/v1beta1
- etcd:
    put: "/registry/daemonsets/{ns}/extensions"
    value: '{"apiVersion":"extensions/v1beta1","kind":"DaemonSet","metadata":{"name":"extensions","namespace":"ns-s9cff7c1e","uid":"0b7f2c1e-0000-4000-8000-000000000001","generation":3,"creationTimestamp":"2019-01-02T03:04:05Z","annotations":{"a":"b"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1"}]}},"updateStrategy":{"type":"OnDelete","rollingUpdate":{"maxUnavailable":1}}},"status":{}}'
- for: {name: [surge, empty, rolling, none, bare, plus, beta, extensions]}
  steps:
  - name: read {name}
    do: GET {daemonsets}/{name}
  - name: read the metadata of {name}
    do: GET {daemonsets}/{name}
    accept: partial
  - name: label {name}
    do: PATCH {daemonsets}/{name}
    type: merge
    body: {metadata: {labels: {l: m}}}
  - name: what is stored of {name}
    etcd: {get: "/registry/daemonsets/{ns}/{name}"}
- name: all
  do: GET {daemonsets}
- name: watch all
  do: GET {daemonsets}?watch=1&timeoutSeconds=1&resourceVersion=0
- name: an apply of the strategy
  do: PATCH {daemonsets}/surge?fieldManager=m
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, spec: {updateStrategy: {rollingUpdate: {maxSurge: 0}}}}
# objects that cannot be converted
- etcd:
    put: "/registry/daemonsets/{ns}/seven"
    value: '{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"seven","namespace":"ns-s9cff7c1e","uid":"0b7f2c1e-0000-4000-8000-000000000001","generation":3,"creationTimestamp":"2019-01-02T03:04:05Z","annotations":{"deprecated.daemonset.template.generation":"seven"}},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1"}]}},"updateStrategy":{"type":"OnDelete"}},"status":{}}'
- name: read what can't be converted
  do: GET {daemonsets}/seven
- name: list what can't be converted
  do: GET {daemonsets}
- name: patch what can't be converted
  do: PATCH {daemonsets}/seven
  type: merge
  body: {metadata: {labels: {l: m}}}
- name: delete what can't be converted
  do: DELETE {daemonsets}/seven
- etcd: {delete: "/registry/daemonsets/{ns}/seven"}
