shows: servers that disallow privileged containers accept manifests whose first container is made unprivileged
rows: [daemonset.manifests, daemonset.template.defaults]
steps:
- name: create {stem} without privileges
  forFiles: manifests/[a-m]*.yaml
  do: POST {daemonsets}
  body: {base: "file:{file}", set: {/spec/template/spec/containers/0/securityContext/privileged: false}}
- name: create {stem} without privileges
  forFiles: manifests/[o-z]*.yaml
  do: POST {daemonsets}
  body: {base: "file:{file}", set: {/spec/template/spec/containers/0/securityContext/privileged: false}}
- name: create {stem} without privileges
  forFiles: manifests/n[e-v]*.yaml
  do: POST {daemonsets}
  body: {base: "file:{file}", set: {/spec/template/spec/containers/0/securityContext/privileged: false}}
