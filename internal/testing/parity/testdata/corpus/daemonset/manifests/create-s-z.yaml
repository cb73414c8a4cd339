shows: manifests s to z are created unmodified, with their warnings
rows: [daemonset.manifests, daemonset.create, daemonset.template.defaults, daemonset.template.rules, daemonset.template.warnings, daemonset.template.disabled]
steps:
- name: create {stem}
  forFiles: manifests/[s-z]*.yaml
  do: POST {daemonsets}?fieldManager=kubectl-create
  body: {base: "file:{file}"}
