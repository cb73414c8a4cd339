shows: kubectl get in every output format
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
    - ds
    - ds a
    - ds a nope b
    - ds/a controllerrevision/r
    - ds,controllerrevisions
    - daemonsets.v1.apps,controllerrevisions.apps
    - daemonsets.v1beta1.apps
    - ds -o wide
    - ds -o wide --no-headers
    - ds -o name
    - ds a -o yaml
    - ds a -o json
    - ds -o yaml
    - controllerrevisions -o json
    - ds a -o yaml --show-managed-fields
    - ds -o jsonpath='{.items[*].metadata.name}'
    - ds a -o jsonpath='{.spec.template.spec.containers[0].image}'
    - ds a -o jsonpath='{.spec.nope}'
    - ds a -o jsonpath='{.spec.nope}' --allow-missing-template-keys=false
    - ds -o jsonpath-as-json='{.items[*].spec.selector}'
    - ds -o custom-columns=NAME:.metadata.name,IMAGES:.spec.template.spec.containers[*].image
    - ds -o custom-columns=X:.metadata.nope --no-headers
    - ds --show-labels
    - ds -L app,tier
    - ds --show-kind
- name: templates
  run: |
    kubectl get ds -o go-template='{{range .items}}{{.metadata.name}} {{len .spec.template.spec.containers}}{{"\n"}}{{end}}'
    kubectl get ds -o jsonpath='{range .items[*]}{.metadata.name}={.metadata.generation}{"\n"}{end}'
- name: raw
  run: |
    kubectl get --raw /apis/apps/v1/namespaces/{ns}/daemonsets/a
    kubectl get --raw /apis/apps/v1/namespaces/{ns}/daemonsets/nope
- name: in all namespaces
  run: kubectl get ds -A -l tier=back --field-selector metadata.namespace={ns}
- name: what a watch shows
  run: |
    timeout 120 kubectl get ds a -o name --watch >w 2>/dev/null & w=$!
    timeout 120 kubectl get ds -l app=z --watch --output-watch-events >e 2>/dev/null & e=$!
    until [ -s w ] && [ -s e ]; do sleep 0.1; done
    kubectl label ds a watched=yes; kubectl set image ds/a c=img:9; kubectl delete ds a
    until [ $(grep -c . w) -ge 4 ] && grep -q DELETED e; do sleep 0.1; done
    kill $w $e
    cat w; awk '{print $1, $2, $3}' e
