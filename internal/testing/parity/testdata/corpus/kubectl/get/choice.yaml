shows: kubectl get with selectors, subresources and multiple kinds
rows: [client.kubectl, daemonset.columns, csr.columns]
steps:
- files:
    all.yaml: |
      apiVersion: v1
      kind: List
      items:
      - {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: b, labels: {app: x, tier: back}}, spec: {selector: {matchLabels: {app: x}}, template: {metadata: {labels: {app: x}}, spec: {nodeSelector: {disk: ssd, zone: a}, containers: [{name: c, image: "img:1"}, {name: d, image: "img:2"}]}}}}
      - {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: a, labels: {app: z}}, spec: {minReadySeconds: 7, selector: {matchExpressions: [{key: app, operator: In, values: [x, z]}]}, template: {metadata: {labels: {app: z}}, spec: {containers: [{name: c, image: "img:1"}]}}}}
      - {apiVersion: apps/v1, kind: ControllerRevision, metadata: {name: r, labels: {app: x}}, revision: 4, data: {a: [1, 2.5, true, null]}}
    csr.yaml: {base: csr, set: {/metadata/labels: {test: "{id}"}, /spec/expirationSeconds: 7200}}
- name: there are some
  run: kubectl create -f all.yaml -f csr.yaml
- name: get {args}
  run: kubectl get {args}
  for:
    args:
    - ds --sort-by=.spec.minReadySeconds
    - ds --sort-by=.metadata.name -o name
    - ds --server-print=false
    - ds --chunk-size=1 -o name
    - ds -l app=x -o name
    - ds -l 'app in (x,z),!tier' -o name
    - ds -l 'app=' -o name
    - ds -l 'app==='
    - ds --field-selector metadata.name=a -o name
    - ds --field-selector spec.x=1
    - ds --field-selector metadata.name!=a,metadata.namespace!=nope -o name
    - ds nope
    - ds nope --ignore-not-found
    - ds --output-watch-events
    - ds a --subresource=status -o jsonpath='{.status}'
    - ds a --subresource=scale
    - ds -n nowhere
    - controllerrevisions
    - controllerrevisions r -o wide
    - all -o name
    - -f all.yaml -o name
    - nothing
    - csr -l test={id}
    - csr {id} -o wide
    - csr {id} -o yaml
    - csr {id} -o json --show-managed-fields
    - csr {id} -o jsonpath='{.spec.groups} {.spec.username}'
    - csr {id} --subresource=approval -o name
    - csr,ds -l app=x -o name
    - csr --field-selector metadata.name={id} -o name
    - ns {ns} --show-labels
    - ns {ns} -o name
