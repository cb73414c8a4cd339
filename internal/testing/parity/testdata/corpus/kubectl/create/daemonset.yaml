shows: kubectl create, replace, and their dry runs
rows: [client.kubectl]
steps:
- files:
    ds.yaml: {base: daemonset}
    typo.yaml: {base: daemonset, set: {/metadata/name: typo, /spec/replicas: 2}}
    bad.yaml: {base: daemonset, set: {/metadata/name: bad, /spec/template/spec/containers/0/image: ""}}
    generated.yaml: {base: daemonset, remove: [/metadata/name], set: {/metadata/generateName: g-}}
    nameless.yaml: {base: daemonset, remove: [/metadata/name]}
    other.yaml: {base: daemonset, set: {/spec/selector/matchLabels: {app: y}, /spec/template/metadata/labels: {app: y}}}
    version.yaml: {base: daemonset, set: {/apiVersion: apps/v1beta2}}
    kindless.yaml: {base: daemonset, remove: [/kind]}
    image.yaml: {base: daemonset, set: {/spec/template/spec/containers/0/image: "img:2"}}
    elsewhere.yaml: {base: daemonset, set: {/metadata/namespace: elsewhere}}
- name: create {says}
  run: kubectl create {args}
  for:
  - {says: with a dry run of the client, args: -f ds.yaml --dry-run=client -o yaml}
  - {says: with a dry run of the server, args: -f ds.yaml --dry-run=server}
  - {says: with a dry run of the server in YAML, args: -f ds.yaml --dry-run=server -o yaml}
  - {says: with the last applied configuration, args: "-f image.yaml --save-config --dry-run=server -o jsonpath={.metadata.annotations}"}
  - {says: what is raw, args: "--raw '/apis/apps/v1/namespaces/{ns}/daemonsets?dryRun=All&fieldManager=raw' -f ds.yaml"}
  - {says: one, args: -f ds.yaml}
  - {says: the same again, args: -f ds.yaml}
  - {says: a field that there is none, args: -f typo.yaml}
  - {says: a field that there is none with a warning, args: -f typo.yaml --validate=warn --dry-run=server}
  - {says: a field that there is none unnoticed, args: -f typo.yaml --validate=ignore -o name}
  - {says: what the server refuses, args: -f bad.yaml}
  - {says: with a name of the server's, args: "-f generated.yaml -o jsonpath={.metadata.generateName}"}
  - {says: without a name, args: -f nameless.yaml}
  - {says: a version that is not served, args: -f version.yaml}
  - {says: without a kind, args: -f kindless.yaml}
  - {says: in another namespace than the file's, args: "-f elsewhere.yaml -n {ns}"}
  - {says: in a namespace that there is none, args: -f ds.yaml -n nowhere}
- name: replace {says}
  run: kubectl replace {args}
  for:
  - {says: with a dry run, args: -f image.yaml --dry-run=server}
  - {says: the image, args: -f image.yaml}
  - {says: the selector, args: -f other.yaml}
  - {says: by force, args: -f other.yaml --force --wait=false}
  - {says: what there is not, args: -f bad.yaml}
  - {says: the status, args: "-f other.yaml --subresource=status -o jsonpath={.metadata.generation}"}
- name: what is there
  run: kubectl get ds -o custom-columns=NAME:.metadata.name,SELECTOR:.spec.selector.matchLabels,GENERATION:.metadata.generation | grep -v ^g-
