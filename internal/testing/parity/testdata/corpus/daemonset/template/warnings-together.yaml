shows: combined warnings for volumes, containers and ports
rows: [daemonset.template.warnings, daemonset.create]
steps:
- name: "{says}"
  for:
  - {says: two deprecated volumes in reverse order, at: volumes, value: [{name: a, rbd: {monitors: [m], image: i}}, {name: b, emptyDir: {}}, {name: c, gitRepo: {repository: r}}]}
  - {says: volumes that moved to CSI, at: volumes, value: [{name: a, awsElasticBlockStore: {volumeID: v}}, {name: b, gcePersistentDisk: {pdName: p}}, {name: c, azureFile: {secretName: s, shareName: n}}, {name: d, cinder: {volumeID: v}}, {name: e, portworxVolume: {volumeID: v}}, {name: f, vsphereVolume: {volumePath: v}}]}
  - {says: a flexVolume, at: volumes, value: [{name: a, flexVolume: {driver: a/b}}]}
  - {says: an ephemeral claim of a whole number of bytes, at: volumes, value: [{name: a, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 5000m}}}}}}]}
  - {says: paths that overlap twice, at: volumes, value: [{name: a, configMap: {name: n, items: [{key: a, path: p}, {key: b, path: p}, {key: c, path: p/q}, {key: d, path: p-q}]}}]}
  - {says: overlapping paths in two volumes are none, at: volumes, value: [{name: a, configMap: {name: n, items: [{key: a, path: p}]}}, {name: b, configMap: {name: n, items: [{key: a, path: p}]}}]}
  - {says: overlapping paths in two volumes each, at: volumes, value: [{name: a, configMap: {name: n, items: [{key: a, path: p}, {key: b, path: p}]}}, {name: b, secret: {secretName: n, items: [{key: a, path: q}, {key: b, path: q/r}]}}]}
  - {says: the same source twice in a projected volume is a mistake, at: volumes, value: [{name: a, projected: {sources: [{configMap: {name: c, items: [{key: a, path: p}]}}, {configMap: {name: c, items: [{key: a, path: p}]}}, {secret: {name: c}}]}}]}
  - {says: an overlap within a source of a projected volume is a mistake, at: volumes, value: [{name: a, projected: {sources: [{secret: {name: c, items: [{key: a, path: p}, {key: b, path: p}]}}]}}]}
  - {says: a whole number of bytes in thousandths, at: containers/0/resources, value: {limits: {memory: 5000m, ephemeral-storage: 1000m}}}
  - {says: the smallest fraction, at: containers/0/resources, value: {limits: {memory: 1n}}}
  - {says: a fraction of huge pages, at: containers/0/resources, value: {limits: {cpu: 1, hugepages-2Mi: 2097152500m}}}
  - {says: mixed addresses of a port, at: containers/0/ports, value: [{containerPort: 80, hostPort: 81, hostIP: 10.0.0.1}, {containerPort: 80, hostPort: 81}, {containerPort: 80, hostPort: 81, hostIP: 10.0.0.2}, {containerPort: 80}]}
  - {says: a host address alone beside every field, at: containers/0/ports, value: [{containerPort: 80, hostIP: 010.0.0.1, name: a-b, protocol: SCTP}]}
  - {says: ports of three containers, at: containers, value: [{name: a, image: i, ports: [{containerPort: 80, name: p}]}, {name: b, image: i, ports: [{containerPort: 80, name: p}]}, {name: d, image: i, ports: [{containerPort: 80, name: p}]}]}
  - {says: ports of a sidecar and of an init container, at: initContainers, value: [{name: a, image: i, restartPolicy: Always, ports: [{containerPort: 80, name: p}]}, {name: b, image: i, ports: [{containerPort: 80, name: p}]}]}
  - {says: env that refers to another name, at: containers/0/env, value: [{name: A, value: a}, {name: B, value: "$(A)"}, {name: A, value: "$(B)"}]}
  - {says: env twice with an empty value, at: containers/0/env, value: [{name: A}, {name: A}]}
  - {says: env twice in two containers is none, at: containers, value: [{name: a, image: i, env: [{name: A, value: a}]}, {name: b, image: i, env: [{name: A, value: b}]}]}
  - {says: a deprecated label among the fields of a node, at: affinity, value: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchFields: [{key: metadata.name, operator: In, values: [a]}], matchExpressions: [{key: beta.kubernetes.io/os, operator: In, values: ["b c", d-]}]}}, {weight: 2, preference: {matchExpressions: [{key: beta.kubernetes.io/arch, operator: Exists}]}}]}}}
  - {says: pod affinity of all kinds without selector, at: affinity, value: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: a}, {topologyKey: b}], preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {topologyKey: c}}]}, podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: d}], preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {topologyKey: e}}]}}}
  - {says: a host alias of the same address in two forms, at: hostAliases, value: [{ip: 10.0.0.1}, {ip: "::1"}, {ip: "0::1"}, {ip: "::1"}]}
  - {says: a name server that warns and one that is wrong, at: dnsConfig, value: {nameservers: ["FD00:0::1", nowhere]}}
  - {says: a whole overhead and a fraction, at: overhead, value: {memory: 1000m, ephemeral-storage: 1001m}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/{at}": "{value}"}}
- name: "the warnings of an apply, {says}"
  for:
  - {says: that creates, ports: [{containerPort: 80, protocol: TCP}, {containerPort: 80, protocol: UDP}], env: [{name: A}]}
  - {says: that changes nothing, ports: [{containerPort: 80, protocol: TCP}, {containerPort: 80, protocol: UDP}], env: [{name: A}]}
  - {says: with env twice, ports: [{containerPort: 80, protocol: TCP}], env: [{name: A, value: a}, {name: A, value: b}]}
  - {says: with a port twice, ports: [{containerPort: 80, protocol: TCP}, {containerPort: 80, protocol: TCP}], env: []}
  do: PATCH {daemonsets}/y
  query: {fieldManager: m}
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: y}, spec: {selector: {matchLabels: {app: x}}, template: {metadata: {labels: {app: x}}, spec: {nodeSelector: {beta.kubernetes.io/os: linux}, containers: [{name: c, image: i, ports: "{ports}", env: "{env}"}]}}}}
- name: "the warnings of a PUT, {says}"
  for:
  - {says: with a negative grace period, at: terminationGracePeriodSeconds, value: -1}
  - {says: with a deprecated label, at: nodeSelector, value: {beta.kubernetes.io/arch: a}}
  - {says: without any, at: nodeSelector, value: null}
  do: PUT {daemonsets}/y
  body: {base: daemonset, set: {/metadata/name: y, "/spec/template/spec/{at}": "{value}"}}
