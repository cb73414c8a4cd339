shows: hostPort is allowed together with maxSurge
rows: [daemonset.strategy, daemonset.template.rules]
report: 16
steps:
- name: a host port and a surge
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: p1, /spec/template/spec/containers/0/ports: [{containerPort: 8080, hostPort: 54323}], /spec/updateStrategy/rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}
- name: a host port on the host network that differs
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: p2, /spec/template/spec/hostNetwork: true, /spec/template/spec/containers/0/ports: [{containerPort: 8080, hostPort: 54323}]}}
- name: no host port on the host network
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: p3, /spec/template/spec/hostNetwork: true, /spec/template/spec/containers/0/ports: [{containerPort: 8080}]}}
- name: the same host port on the host network and a surge
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: p4, /spec/template/spec/hostNetwork: true, /spec/template/spec/containers/0/ports: [{containerPort: 8080, hostPort: 8080}], /spec/updateStrategy/rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}
