shows: validation of resources of containers and of the pod, and of resource claims
rows: [daemonset.template.rules, daemonset.create]
steps:
- name: "container: {value}"
  for:
  - {value: {}}
  - {value: {limits: {cpu: 1, memory: 1Gi}, requests: {cpu: 500m, memory: 1G}}}
  - {value: {limits: {cpu: 0}, requests: {cpu: 0}}}
  - {value: {limits: {cpu: -1}}}
  - {value: {requests: {memory: -1Mi}}}
  - {value: {limits: {cpu: 1}, requests: {cpu: 2}}}
  - {value: {limits: {memory: 1}, requests: {memory: 1Ki}}}
  - {value: {requests: {ephemeral-storage: 1Gi}, limits: {ephemeral-storage: 2Gi}}}
  - {value: {limits: {gpu: 1}}}
  - {value: {limits: {storage: 1}}}
  - {value: {limits: {pods: 1}}}
  - {value: {limits: {requests.cpu: 1}}}
  - {value: {limits: {"a b": 1}}}
  - {value: {limits: {"": 1}}}
  - {value: {limits: {a/b/c: 1}}}
  - {value: {limits: {example.com/gpu: 1}}}
  - {value: {limits: {example.com/gpu: 1}, requests: {example.com/gpu: 1}}}
  - {value: {limits: {example.com/gpu: 2}, requests: {example.com/gpu: 1}}}
  - {value: {requests: {example.com/gpu: 1}}}
  - {value: {limits: {example.com/gpu: 1500m}}}
  - {value: {limits: {example.com/gpu: 0}}}
  - {value: {limits: {kubernetes.io/x: 1}}}
  - {value: {limits: {x.kubernetes.io/x: 1}}}
  - {value: {limits: {requests.example.com/x: 1}}}
  - {value: {limits: {hugepages-2Mi: 4Mi, cpu: 1}}}
  - {value: {limits: {hugepages-2Mi: 3Mi, cpu: 1}}}
  - {value: {limits: {hugepages-2Mi: 4Mi}}}
  - {value: {requests: {hugepages-2Mi: 4Mi, cpu: 1}}}
  - {value: {limits: {hugepages-2Mi: 4Mi, cpu: 1}, requests: {hugepages-2Mi: 2Mi}}}
  - {value: {limits: {hugepages-x: 4Mi, cpu: 1}}}
  - {value: {limits: {attachable-volumes-x: 1}}}
  - {value: {requests: {cpu: 0.1m}}}
  - {value: {requests: {cpu: half}}}
  - {value: {claims: [{name: a}]}}
  - {value: {claims: []}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/resources: "{value}"}}
- name: "claims of the pod: {value}"
  for:
  - {value: [{name: a, resourceClaimName: c}]}
  - {value: [{name: a, resourceClaimTemplateName: c}, {name: b, resourceClaimName: c}]}
  - {value: [{name: a}]}
  - {value: [{name: a, resourceClaimName: c, resourceClaimTemplateName: d}]}
  - {value: [{resourceClaimName: c}]}
  - {value: [{name: A_, resourceClaimName: C_}]}
  - {value: [{name: a, resourceClaimTemplateName: C_}]}
  - {value: [{name: a, resourceClaimName: c}, {name: a, resourceClaimName: d}]}
  - {value: [{name: a, resourceClaimName: ""}]}
  - {value: []}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/resourceClaims: "{value}"}}
- name: "claims of a container: {value}"
  for:
  - {value: [{name: a}, {name: b}]}
  - {value: [{name: a, request: r}, {name: a, request: s}]}
  - {value: [{name: a}, {name: a}]}
  - {value: [{name: a}, {name: a, request: r}]}
  - {value: [{name: a, request: r}, {name: a}]}
  - {value: [{name: a, request: r}, {name: a, request: r}]}
  - {value: [{name: a, request: R_}]}
  - {value: [{name: zz}]}
  - {value: [{}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/resourceClaims: [{name: a, resourceClaimName: c}, {name: b, resourceClaimName: c}], /spec/template/spec/containers/0/resources: {claims: "{value}"}}}
- name: "pod: {value}"
  for:
  - {value: {}}
  - {value: {limits: {cpu: 2, memory: 2Gi}, requests: {cpu: 1, memory: 1Gi}}}
  - {value: {limits: {cpu: 1}}}
  - {value: {limits: {cpu: 1}, requests: {cpu: 2}}}
  - {value: {requests: {cpu: 500m}}}
  - {value: {limits: {cpu: 900m}}}
  - {value: {requests: {cpu: -1}}}
  - {value: {limits: {ephemeral-storage: 1Gi}}}
  - {value: {limits: {example.com/gpu: 1}}}
  - {value: {limits: {gpu: 1}}}
  - {value: {limits: {hugepages-2Mi: 4Mi, cpu: 2}}}
  - {value: {limits: {hugepages-2Mi: 4Mi}}}
  - {value: {requests: {hugepages-2Mi: 4Mi, cpu: 2}}}
  - {value: {claims: [{name: a}]}}
  - {value: {claims: []}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/resources: {limits: {cpu: 1}, requests: {cpu: 1}}, /spec/template/spec/resources: "{value}"}}
- name: requests of the pod below those of its {kind} together
  for: {kind: [containers, initContainers]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/resources: {requests: {memory: 3}}, "/spec/template/spec/{kind}/-": {name: d, image: i, resources: {requests: {memory: 4}}}}}
- name: limits of the pod below the huge pages of a container
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/resources: {limits: {cpu: 1, hugepages-2Mi: 2Mi}}, /spec/template/spec/containers/0/resources: {limits: {cpu: 1, hugepages-2Mi: 4Mi}}}}
- name: resources of a pod for windows
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/resources: {limits: {cpu: 1}}, /spec/template/spec/os: {name: windows}}}
- name: "overhead: {value}"
  for:
  - {value: {cpu: 100m, memory: 64Mi}}
  - {value: {cpu: -1}}
  - {value: {gpu: 1}}
  - {value: {example.com/gpu: 1500m}}
  - {value: {}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/overhead: "{value}"}}
