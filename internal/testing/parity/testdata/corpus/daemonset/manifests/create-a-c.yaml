shows: manifests a to c are created unmodified, with their warnings
rows: [daemonset.manifests, daemonset.create, daemonset.template.defaults, daemonset.template.rules, daemonset.template.warnings, daemonset.template.disabled]
steps:
- name: create {stem}
  forFiles: manifests/[a-c]*.yaml
  do: POST {daemonsets}?fieldManager=kubectl-create
  body: {base: "file:{file}"}
