shows: validation of container ports
rows: [daemonset.template.rules, daemonset.create]
steps:
- name: "{says}"
  for:
  - {says: the smallest, value: [{containerPort: 1}]}
  - {says: the biggest, value: [{containerPort: 65535, hostPort: 65535}]}
  - {says: one too big, value: [{containerPort: 65536, hostPort: 65536}]}
  - {says: negative, value: [{containerPort: -1, hostPort: -1}]}
  - {says: zero, value: [{containerPort: 0}]}
  - {says: an empty item, value: [{}]}
  - {says: a port in a text, value: [{containerPort: "80"}]}
  - {says: a hostPort alone, value: [{hostPort: 80}]}
  - {says: protocol UDP, value: [{containerPort: 80, protocol: UDP}]}
  - {says: protocol SCTP, value: [{containerPort: 80, protocol: SCTP}]}
  - {says: protocol tcp, value: [{containerPort: 80, protocol: tcp}]}
  - {says: protocol ICMP, value: [{containerPort: 80, protocol: ICMP}]}
  - {says: a name, value: [{containerPort: 80, name: http-1}]}
  - {says: a name of 16 characters, value: [{containerPort: 80, name: "{repeat:16:a}"}]}
  - {says: a name of digits, value: [{containerPort: 80, name: "123"}]}
  - {says: a name with two dashes, value: [{containerPort: 80, name: a--b}]}
  - {says: a name with a dash in front, value: [{containerPort: 80, name: -a}]}
  - {says: a name with upper case, value: [{containerPort: 80, name: HTTP}]}
  - {says: a name with everything wrong, value: [{containerPort: 80, name: -1--2-}]}
  - {says: a name twice, value: [{containerPort: 80, name: a}, {containerPort: 81, name: a}]}
  - {says: a bad name twice, value: [{containerPort: 80, name: A}, {containerPort: 81, name: A}]}
  - {says: a hostIP that is no address, value: [{containerPort: 80, hostPort: 80, hostIP: nowhere}]}
  - {says: the same hostPort twice, value: [{containerPort: 80, hostPort: 8080}, {containerPort: 81, hostPort: 8080}]}
  - {says: the same hostPort of two protocols, value: [{containerPort: 80, hostPort: 8080}, {containerPort: 80, hostPort: 8080, protocol: UDP}]}
  - {says: the same hostPort of two addresses, value: [{containerPort: 80, hostPort: 8080, hostIP: 10.0.0.1}, {containerPort: 80, hostPort: 8080, hostIP: 10.0.0.2}]}
  - {says: the same hostPort with the same address, value: [{containerPort: 80, hostPort: 8080, hostIP: 10.0.0.1}, {containerPort: 81, hostPort: 8080, hostIP: 10.0.0.1}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/ports: "{value}"}}
- name: "hostNetwork and {says}"
  for:
  - {says: no hostPort, value: [{containerPort: 80}]}
  - {says: the same hostPort, value: [{containerPort: 80, hostPort: 80}]}
  - {says: another hostPort, value: [{containerPort: 80, hostPort: 81}]}
  - {says: two other hostPorts, value: [{containerPort: 80, hostPort: 81}, {containerPort: 90, hostPort: 91}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/hostNetwork: true, /spec/template/spec/containers/0/ports: "{value}"}}
- name: one hostPort in {says}
  for:
  - {says: two containers, at: containers/1}
  - {says: a container and an init container, at: initContainers/0}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/ports: [{containerPort: 80, hostPort: 80}], "/spec/template/spec/{at}": {name: d, image: i, ports: [{containerPort: 90, hostPort: 80}]}}}
- name: hostNetwork and an init container with another hostPort
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/hostNetwork: true, /spec/template/spec/initContainers: [{name: d, image: i, ports: [{containerPort: 90, hostPort: 80}]}]}}
