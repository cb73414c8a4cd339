shows: wrong JSON types, unknown fields and misspelled fields at every depth of the pod template
rows: [daemonset.template.rules, parameter.fieldvalidation]
steps:
- name: "{at} of {value}"
  for:
  - {at: metadata/labels, value: [a]}
  - {at: metadata/annotations, value: {a: true}}
  - {at: metadata/creationTimestamp, value: yesterday}
  - {at: metadata/generation, value: "1"}
  - {at: metadata/ownerReferences, value: {}}
  - {at: spec, value: []}
  - {at: spec/containers, value: {name: c}}
  - {at: spec/containers/0, value: c}
  - {at: spec/containers/0/command, value: a b}
  - {at: spec/containers/0/args, value: [1]}
  - {at: spec/containers/0/tty, value: 1}
  - {at: spec/containers/0/ports, value: [{containerPort: "80"}]}
  - {at: spec/containers/0/ports, value: [{containerPort: 80.5}]}
  - {at: spec/containers/0/ports, value: [{containerPort: 2147483648}]}
  - {at: spec/containers/0/ports, value: [80]}
  - {at: spec/containers/0/env, value: {A: b}}
  - {at: spec/containers/0/resources, value: {limits: {cpu: one}}}
  - {at: spec/containers/0/resources, value: {limits: {cpu: ""}}}
  - {at: spec/containers/0/resources, value: {limits: {cpu: true}}}
  - {at: spec/containers/0/resources, value: {limits: {cpu: [1]}}}
  - {at: spec/containers/0/resources, value: {limits: {cpu: null}}}
  - {at: spec/containers/0/resources, value: {limits: [cpu]}}
  - {at: spec/containers/0/resources, value: {limits: {memory: 1GiB}}}
  - {at: spec/containers/0/resources, value: {limits: {memory: 1e30}}}
  - {at: spec/containers/0/livenessProbe, value: {httpGet: {port: [80]}}}
  - {at: spec/containers/0/livenessProbe, value: {httpGet: {port: true}}}
  - {at: spec/containers/0/livenessProbe, value: {httpGet: {port: 80.5}}}
  - {at: spec/containers/0/livenessProbe, value: {httpGet: {port: 2147483648}}}
  - {at: spec/containers/0/livenessProbe, value: {exec: {command: a}}}
  - {at: spec/containers/0/livenessProbe, value: {periodSeconds: 10s}}
  - {at: spec/containers/0/livenessProbe, value: {grpc: {port: "80"}}}
  - {at: spec/containers/0/securityContext, value: {runAsUser: root}}
  - {at: spec/containers/0/securityContext, value: {capabilities: [ALL]}}
  - {at: spec/containers/0/securityContext, value: {capabilities: {add: ALL}}}
  - {at: spec/containers/0/volumeMounts, value: {name: a}}
  - {at: spec/volumes, value: [{name: a, emptyDir: true}]}
  - {at: spec/volumes, value: [{name: a, emptyDir: []}]}
  - {at: spec/volumes, value: [{name: a, emptyDir: {sizeLimit: big}}]}
  - {at: spec/volumes, value: [{name: a, hostPath: /a}]}
  - {at: spec/volumes, value: [{name: a, secret: {defaultMode: "0644"}}]}
  - {at: spec/volumes, value: [{name: a, secret: {secretName: s, optional: "no"}}]}
  - {at: spec/volumes, value: [a]}
  - {at: spec/affinity, value: [a]}
  - {at: spec/affinity, value: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {}}}}
  - {at: spec/tolerations, value: [{tolerationSeconds: 5s}]}
  - {at: spec/topologySpreadConstraints, value: [{maxSkew: "1"}]}
  - {at: spec/securityContext, value: {fsGroup: 1.5}}
  - {at: spec/securityContext, value: {supplementalGroups: 1}}
  - {at: spec/priority, value: high}
  - {at: spec/priority, value: 2147483648}
  - {at: spec/overhead, value: {cpu: x}}
  - {at: spec/imagePullSecrets, value: [a]}
  - {at: spec/os, value: linux}
  - {at: spec/dnsConfig, value: {nameservers: 10.0.0.1}}
  - {at: spec/hostNetwork, value: 1}
  - {at: spec/terminationGracePeriodSeconds, value: 30s}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/{at}": "{value}"}}
- name: "unknown fields, {mode}"
  for: {mode: [Ignore, Warn, Strict]}
  do: POST {daemonsets}
  query: {fieldValidation: "{mode}", dryRun: All}
  body: {base: daemonset, set: {/spec/template/frob: 1, /spec/template/metadata/frob: 1, /spec/template/spec/frob: 1, /spec/template/spec/containers/0/frob: 1, /spec/template/spec/containers/0/Image: j, /spec/template/spec/containers/0/livenessProbe: {httpGet: {port: 80, frob: 1}, handler: {}}, /spec/template/spec/volumes: [{name: a, hostpath: {path: /a}, secret: {secretName: s, secretname: t}}], /spec/template/spec/securityContext: {privileged: true}, /spec/template/spec/affinity: {nodeaffinity: {}}}}
- name: "a field that other objects have: {at}"
  for: {at: [spec/containers/0/hostPort, spec/containers/0/fsGroup, spec/nodeselector, spec/deprecatedServiceAccount, spec/resourceVersion, status, kind, apiVersion]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/{at}": a}}
- name: "keys that are there twice, {mode}"
  for: {mode: [Ignore, Warn, Strict]}
  do: POST {daemonsets}
  query: {fieldValidation: "{mode}", dryRun: All}
  raw: '{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"x"},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"y","app":"x"}},"spec":{"hostPID":true,"containers":[{"name":"c","image":"a","image":"b","env":[{"name":"A","value":"1","value":"2"}],"resources":{"limits":{"cpu":"1","cpu":"2"}}}],"hostPID":false}}}}'
