shows: manifests o to r are created unmodified, with their warnings
rows: [daemonset.manifests, daemonset.create, daemonset.template.defaults, daemonset.template.rules, daemonset.template.warnings, daemonset.template.disabled]
steps:
- name: create {stem}
  forFiles: manifests/[o-r]*.yaml
  do: POST {daemonsets}?fieldManager=kubectl-create
  body: {base: "file:{file}"}
