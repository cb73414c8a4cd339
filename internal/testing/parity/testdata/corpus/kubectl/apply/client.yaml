shows: kubectl client-side apply and diff
rows: [client.kubectl]
steps:
- files:
    one.yaml: {base: daemonset, set: {/metadata/labels/team: a, /spec/template/spec/nodeSelector: {disk: ssd}, /spec/template/spec/tolerations: [{key: a, operator: Exists}]}}
    two.yaml: {base: daemonset, set: {/spec/template/spec/containers/0/image: "img:2", /spec/template/spec/containers/0/env: [{name: A, value: "1"}, {name: B, value: "2"}], /spec/minReadySeconds: 5}}
    three.yaml: {base: daemonset, set: {/spec/template/spec/containers/0/image: "img:3", /spec/template/spec/containers/0/env: [{name: B, value: "3"}], /spec/template/spec/initContainers: [{name: i, image: "img:1"}]}}
    bad.yaml: {base: daemonset, set: {/spec/template/spec/containers/0/image: "img:3", /spec/updateStrategy: {rollingUpdate: {maxUnavailable: 0}}}}
    typo.yaml: {base: daemonset, set: {/spec/template/spec/containers/0/imagePullPolcy: Always}}
    selector.yaml: {base: daemonset, set: {/spec/selector/matchLabels/app: y, /spec/template/metadata/labels/app: y}}
    kustomization.yaml: {resources: [one.yaml], namePrefix: k-, commonAnnotations: {note: here}}
- name: "{says}"
  run: |
    kubectl {args} | sed '/^\(diff\|---\|+++\) /d'; echo "exit code ${PIPESTATUS[0]}"
  for:
  - {says: diff when there is none, args: diff -f one.yaml}
  - {says: apply in a dry run of the client, args: apply -f one.yaml --dry-run=client}
  - {says: apply in a dry run of the server, args: apply -f one.yaml --dry-run=server}
  - {says: apply, args: apply -f one.yaml}
  - {says: apply again, args: apply -f one.yaml}
  - {says: diff with no difference, args: diff -f one.yaml}
  - {says: diff with a difference, args: diff -f two.yaml}
  - {says: diff by the server, args: diff -f two.yaml --server-side --force-conflicts}
  - {says: diff that is refused, args: diff -f bad.yaml}
  - {says: view what was applied last, args: apply view-last-applied ds x}
  - {says: apply a change in a dry run of the server, args: apply -f two.yaml --dry-run=server -o yaml}
  - {says: apply a change, args: apply -f two.yaml -o yaml}
  - {says: add a toleration by hand, args: "patch ds x --type=json -p '[{\"op\":\"add\",\"path\":\"/spec/template/spec/tolerations\",\"value\":[{\"key\":\"hand\",\"operator\":\"Exists\"}]}]'"}
  - {says: apply a change that leaves it, args: apply -f three.yaml -o yaml}
  - {says: set what was applied last, args: apply set-last-applied -f two.yaml}
  - {says: apply without a change of its own, args: "apply -f two.yaml -o jsonpath={.spec.template.spec.initContainers}"}
  - {says: apply what is refused, args: apply -f bad.yaml}
  - {says: apply a field that there is none, args: apply -f typo.yaml}
  - {says: apply a field that there is none with a warning, args: apply -f typo.yaml --validate=warn}
  - {says: apply another selector, args: apply -f selector.yaml}
  - {says: apply another selector by force, args: "apply -f selector.yaml --force -o jsonpath={.metadata.generation}"}
  - {says: apply a kustomization, args: apply -k .}
  - {says: apply with another field manager, args: apply -f two.yaml -n nowhere --field-manager=me}
- name: what is there
  run: kubectl get ds -o yaml --show-managed-fields
