shows: kubectl patch with every patch type
rows: [client.kubectl, patch.json, patch.merge, patch.strategic]
steps:
- files:
    ds.yaml: {base: daemonset}
    csr.yaml: {base: csr}
    patch.yaml: {spec: {template: {spec: {containers: [{name: c, env: [{name: F, value: file}]}]}}}}
- name: there is one
  run: kubectl create -f ds.yaml; kubectl create -f csr.yaml
- name: patch {says}
  run: kubectl patch {args}
  for:
  - {says: strategically, args: "ds x -p '{\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"name\":\"d\",\"image\":\"img:2\"}]}}}}' -o jsonpath={.spec.template.spec.containers[*].name}"}
  - {says: strategically with a removal, args: "ds x -p '{\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"name\":\"d\",\"$patch\":\"delete\"}]}}}}' -o jsonpath={.spec.template.spec.containers[*].name}"}
  - {says: strategically in YAML, args: "ds x -p $'metadata:\\n  labels:\\n    yaml: \"1\"'"}
  - {says: with a file, args: "ds x --patch-file patch.yaml -o jsonpath={.spec.template.spec.containers}"}
  - {says: with no change, args: "ds x --patch-file patch.yaml"}
  - {says: by merge, args: "ds x --type=merge -p '{\"metadata\":{\"labels\":{\"yaml\":null,\"m\":\"1\"}}}' -o jsonpath={.metadata.labels}"}
  - {says: by JSON Patch, args: "ds x --type=json -p '[{\"op\":\"replace\",\"path\":\"/spec/minReadySeconds\",\"value\":3}]'"}
  - {says: by JSON Patch that adds, args: "ds x --type=json -p '[{\"op\":\"add\",\"path\":\"/spec/minReadySeconds\",\"value\":3}]' -o name"}
  - {says: by JSON Patch with a test that fails, args: "ds x --type=json -p '[{\"op\":\"test\",\"path\":\"/spec/minReadySeconds\",\"value\":4}]'"}
  - {says: by JSON Patch at nothing, args: "ds x --type=json -p '[{\"op\":\"remove\",\"path\":\"/spec/nope\"}]'"}
  - {says: by JSON Patch with no list, args: "ds x --type=json -p '{\"op\":\"remove\"}'"}
  - {says: by a type that there is none, args: "ds x --type=apply -p '{}'"}
  - {says: with what the server refuses, args: "ds x --type=merge -p '{\"spec\":{\"minReadySeconds\":-1}}'"}
  - {says: with a wrong type, args: "ds x --type=merge -p '{\"spec\":{\"minReadySeconds\":\"soon\"}}'"}
  - {says: with a field that there is none, args: "ds x --type=merge -p '{\"spec\":{\"replicas\":1}}'"}
  - {says: in a dry run, args: "ds x --type=merge -p '{\"spec\":{\"minReadySeconds\":9}}' --dry-run=server -o jsonpath={.spec.minReadySeconds}"}
  - {says: in a dry run of the client, args: "ds x --type=merge -p '{\"spec\":{\"minReadySeconds\":9}}' --dry-run=client"}
  - {says: the status, args: "ds x --subresource=status --type=merge -p '{\"status\":{\"numberReady\":1}}' -o jsonpath={.status}"}
  - {says: the scale, args: "ds x --subresource=scale --type=merge -p '{\"spec\":{\"replicas\":1}}'"}
  - {says: what there is not, args: "ds nope -p '{}'"}
  - {says: a file, args: "-f ds.yaml -p '{\"metadata\":{\"labels\":{\"f\":\"1\"}}}'"}
  - {says: a local file, args: "-f ds.yaml --local -p '{\"metadata\":{\"labels\":{\"f\":\"1\"}}}' -o jsonpath={.metadata.labels}"}
  - {says: the approval of a request, args: "csr {id} --subresource=approval --type=merge -p '{\"status\":{\"conditions\":[{\"type\":\"Approved\",\"status\":\"True\",\"reason\":\"r\"}]}}'"}
  - {says: the spec of a request, args: "csr {id} --type=merge -p '{\"spec\":{\"usages\":[\"server auth\"]}}'"}
  - {says: the status of a request, args: "csr {id} --subresource=status --type=merge -p '{\"status\":{\"certificate\":\"bm8=\"}}'"}
- name: set {says}
  run: kubectl set {args}
  for:
  - {says: an image, args: "image ds/x c=img:7"}
  - {says: the same image, args: "image ds/x c=img:7"}
  - {says: an image of all, args: "image ds --all '*=img:8'"}
  - {says: an image of no container, args: "image ds/x nope=img:1"}
  - {says: an image in a dry run, args: "image ds/x c=img:9 --dry-run=server -o jsonpath={.spec.template.spec.containers[0].image}"}
  - {says: a variable, args: "env ds/x K=V"}
  - {says: no variable, args: "env ds/x K-"}
  - {says: and lists variables, args: "env ds/x --list"}
  - {says: resources, args: "resources ds/x --limits=cpu=200m,memory=64Mi --requests=cpu=0.1"}
  - {says: resources that are refused, args: "resources ds/x --limits=cpu=10m"}
  - {says: a service account, args: "serviceaccount ds/x robot"}
  - {says: a selector, args: "selector ds x a=b"}
- name: scale {says}
  run: kubectl scale {args}
  for:
  - {says: a set, args: ds/x --replicas=2}
  - {says: all, args: ds --all --replicas=0}
  - {says: what there is not, args: ds/nope --replicas=2}
- name: what is there
  run: kubectl get ds x -o yaml
