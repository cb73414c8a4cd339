shows: validation of probes and of lifecycle handlers
rows: [daemonset.template.rules, daemonset.create]
steps:
- name: "{probe}: {value}"
  for:
    probe: [livenessProbe, readinessProbe, startupProbe]
    value:
    - {value: {}}
    - {value: {exec: {command: [a]}, successThreshold: 2}}
    - {value: {exec: {command: [a]}, terminationGracePeriodSeconds: 5}}
    - {value: {exec: {command: [a]}, terminationGracePeriodSeconds: 0}}
    - {value: {exec: {command: [a]}, initialDelaySeconds: -1, timeoutSeconds: -1, periodSeconds: -1, successThreshold: -1, failureThreshold: -1, terminationGracePeriodSeconds: -1}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/containers/0/{probe}": "{value}"}}
- name: "a probe, {says}"
  for: &handlers
  - {says: a command, value: {exec: {command: [a]}}}
  - {says: no command, value: {exec: {}}}
  - {says: an empty command, value: {exec: {command: []}}}
  - {says: a command of an empty word, value: {exec: {command: [""]}}}
  - {says: HTTP to a port, value: {httpGet: {port: 80}}}
  - {says: HTTP to a name, value: {httpGet: {port: http}}}
  - {says: HTTP to a bad name, value: {httpGet: {port: HTTP_}}}
  - {says: HTTP to a port in a text, value: {httpGet: {port: "80"}}}
  - {says: HTTP to port 0, value: {httpGet: {port: 0}}}
  - {says: HTTP to port 65536, value: {httpGet: {port: 65536}}}
  - {says: HTTP to an empty name, value: {httpGet: {port: ""}}}
  - {says: HTTP without port, value: {httpGet: {}}}
  - {says: HTTP with everything, value: {httpGet: {port: 80, host: h, path: "p?q", scheme: HTTPS, httpHeaders: [{name: X-A, value: b}, {name: X-A, value: ""}]}}}
  - {says: HTTP with scheme https, value: {httpGet: {port: 80, scheme: https}}}
  - {says: HTTP with bad headers, value: {httpGet: {port: 80, httpHeaders: [{name: "X A", value: b}, {name: "", value: c}]}}}
  - {says: TCP to a port, value: {tcpSocket: {port: 80, host: h}}}
  - {says: TCP to a name, value: {tcpSocket: {port: http}}}
  - {says: TCP to port -1, value: {tcpSocket: {port: -1}}}
  - {says: TCP without port, value: {tcpSocket: {}}}
  - {says: two handlers, value: {exec: {command: [a]}, tcpSocket: {port: 80}}}
  - {says: three handlers with mistakes, value: {exec: {}, httpGet: {port: 0}, tcpSocket: {port: 0}}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/livenessProbe: "{value}"}}
- name: "gRPC: {value}"
  for:
    value: [{value: {port: 80}}, {value: {port: 80, service: ""}}, {value: {port: 80, service: s}}, {value: {port: 0}}, {value: {port: 65536}}, {value: {}}, {value: {port: http}}]
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/startupProbe: {grpc: "{value}"}}}
- name: "postStart, {says}"
  for: *handlers
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/lifecycle: {postStart: "{value}"}}}
- name: "lifecycle: {value}"
  for:
  - {value: {}}
  - {value: {preStop: {}}}
  - {value: {preStop: {}, postStart: {}}}
  - {value: {preStop: {sleep: {seconds: 5}}}}
  - {value: {preStop: {sleep: {seconds: 30}}}}
  - {value: {preStop: {sleep: {seconds: 31}}}}
  - {value: {preStop: {sleep: {seconds: 0}}}}
  - {value: {postStart: {sleep: {seconds: -1}}}}
  - {value: {preStop: {sleep: {}}}}
  - {value: {preStop: {sleep: {seconds: 1}, exec: {command: [a]}}}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/lifecycle: "{value}"}}
- name: sleep of {seconds} with a grace period of {grace}
  for: {seconds: [0, 1, 100], grace: [0, 100, -1]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/terminationGracePeriodSeconds: "{grace}", /spec/template/spec/containers/0/lifecycle: {preStop: {sleep: {seconds: "{seconds}"}}}}}
