shows: defaults of the pod template that depend on another field
rows: [daemonset.template.defaults, daemonset.create]
steps:
- name: "host network, ports {ports}"
  for:
  - {ports: [{containerPort: 80}]}
  - {ports: [{containerPort: 80, hostPort: 0}, {containerPort: 80, protocol: UDP}]}
  - {ports: [{containerPort: 0}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/hostNetwork: true, /spec/template/spec/containers/0/ports: "{ports}", /spec/template/spec/initContainers: [{name: d, image: i, ports: [{containerPort: 90}]}]}}
- name: "resources of the pod {pod} over those of a container {container}"
  for:
    pod: [{pod: {limits: {cpu: 2}}}, {pod: {limits: {cpu: 2, memory: 2Gi}, requests: {cpu: 2}}}, {pod: {}}, {pod: {requests: {memory: 3Gi}}}]
    container: [{container: {requests: {cpu: 1}}}, {container: {limits: {cpu: 1, memory: 1Gi}}}, {container: {}}]
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/resources: "{pod}", /spec/template/spec/containers/0/resources: "{container}"}}
- name: "resources of the pod over a second container without any, {pod}"
  for: [{pod: {limits: {cpu: 2, memory: 1Gi}}}, {pod: {limits: {cpu: 2}, requests: {memory: 1Gi}}}]
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/resources: "{pod}", /spec/template/spec/containers: [{name: c, image: i, resources: {requests: {cpu: 500m, memory: 1Mi}}}, {name: d, image: i}], /spec/template/spec/initContainers: [{name: e, image: i, restartPolicy: Always, resources: {requests: {cpu: 250m}}}, {name: f, image: i, resources: {requests: {cpu: 750m}}}]}}
- name: "huge pages in a container below {pod} of the pod"
  for: [{pod: {limits: {cpu: 2}}}, {pod: {requests: {cpu: 2}}}, {pod: {limits: {hugepages-2Mi: 8Mi}}}, {pod: null}]
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/resources: "{pod}", /spec/template/spec/containers/0/resources: {limits: {hugepages-2Mi: 4Mi, cpu: 1}}}}
- name: "keys of labels at {at}: {value}"
  for:
  - {at: topologySpreadConstraints, value: [{maxSkew: 1, topologyKey: z, whenUnsatisfiable: DoNotSchedule, labelSelector: {}, matchLabelKeys: [app]}]}
  - {at: topologySpreadConstraints, value: [{maxSkew: 1, topologyKey: z, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}]}
  - {at: affinity/podAffinity, value: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: z, labelSelector: {}, matchLabelKeys: [app], mismatchLabelKeys: [b]}]}}
  - {at: affinity/podAntiAffinity, value: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {topologyKey: z, labelSelector: {}, mismatchLabelKeys: [app]}}]}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/{at}": "{value}"}}
- name: "a field of null, absent from the answer: {field}"
  for: {field: [affinity, tolerations, hostAliases, volumes, initContainers, overhead, os, nodeSelector, dnsConfig, hostNetwork, enableServiceLinks, preemptionPolicy, priority, runtimeClassName, resources, readinessGates]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/{field}": null}}
- name: an ephemeral container
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/ephemeralContainers: [{name: e, image: "i:latest"}]}}
- name: a sidecar with a startup probe
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/initContainers: [{name: d, image: "i:latest", restartPolicy: Always, startupProbe: {tcpSocket: {port: 80}}, lifecycle: {preStop: {httpGet: {port: 80}}}}]}}
- name: the smallest template
  do: POST {daemonsets}
  body: {base: daemonset, set: {/spec/template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: i}]}}}}
- name: defaults are removed with null, and come back without a new generation
  do: PATCH {daemonsets}/x
  type: merge
  body: {spec: {template: {spec: {dnsPolicy: null, restartPolicy: null, schedulerName: null, securityContext: null, terminationGracePeriodSeconds: null}}}}
- name: a volume that a strategic patch adds gets its defaults
  do: PATCH {daemonsets}/x
  type: strategic
  body: {spec: {template: {spec: {volumes: [{name: a, configMap: {name: b}}]}}}}
- name: host network by a patch gives the ports their host ports
  do: PATCH {daemonsets}/x
  type: strategic
  body: {spec: {template: {spec: {hostNetwork: true, containers: [{name: c, ports: [{containerPort: 80}]}]}}}}
- name: without host network the host ports stay
  do: PATCH {daemonsets}/x
  type: strategic
  body: {spec: {template: {spec: {hostNetwork: false}}}}
