shows: kubectl delete with its options and dry runs
rows: [client.kubectl]
report: 80
steps:
- files:
    ds.yaml: {base: daemonset, set: {/metadata/name: file}}
    many.yaml: |
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: NAME, labels: {app: x}}
      spec: {selector: {matchLabels: {app: x}}, template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: "img:1"}]}}}
- name: there are many
  run: |
    for n in default background orphan foreground true false dry client now force gone output l1 l2 f1 held one two; do sed s/NAME/"'$n'"/ many.yaml; echo ---; done | kubectl create -f - -o name
    kubectl label ds l1 l2 l=1 >/dev/null
- name: delete {args}
  run: kubectl delete {args}
  for:
    args:
    - ds default
    - ds background --cascade=background
    - ds orphan --cascade=orphan --wait=false
    - ds foreground --cascade=foreground --wait=false
    - ds true --cascade=true
    - ds false --cascade=false --wait=false
    - ds dry --dry-run=server
    - ds client --dry-run=client
    - ds client --dry-run=client -o name
    - ds now --now
    - ds force --force --grace-period=0
    - ds gone --grace-period=0
    - ds output -o name
    - ds nope
    - ds nope --ignore-not-found
    - ds/one ds/nope ds/two
    - ds -l l=1
    - ds -l l=none
    - ds --field-selector metadata.name=f1
    - --raw /apis/apps/v1/namespaces/{ns}/daemonsets/nope
    - ds --all --dry-run=server
    - ds
    - ds foreground --timeout=2s 2>&1 | grep -v reflector.go
- name: a file
  run: kubectl create -f ds.yaml; kubectl delete -f ds.yaml; kubectl delete -f ds.yaml; kubectl delete -f ds.yaml --ignore-not-found
- name: one with a finalizer
  run: |
    kubectl patch ds held --type=merge -p '{"metadata":{"finalizers":["example.com/hold"]}}'
    kubectl delete ds held --timeout=2s 2>&1 | grep -v reflector.go
    kubectl patch ds held --type=json -p '[{"op":"remove","path":"/metadata/finalizers"}]'
    kubectl get ds held
- name: what is left
  run: kubectl get ds -o custom-columns=NAME:.metadata.name,FINALIZERS:.metadata.finalizers,DELETED:.metadata.deletionTimestamp,GRACE:.metadata.deletionGracePeriodSeconds
- name: a collector lets go
  run: |
    for n in orphan foreground false; do kubectl patch ds $n --type=merge -p '{"metadata":{"finalizers":null}}'; done
    kubectl delete ds --all
    kubectl get ds
