shows: pod template warnings on create
rows: [daemonset.template.warnings, daemonset.create]
steps:
- name: "the key {key} in nodeSelector"
  for: &keys
    key: [beta.kubernetes.io/arch, beta.kubernetes.io/os, failure-domain.beta.kubernetes.io/region, failure-domain.beta.kubernetes.io/zone, beta.kubernetes.io/instance-type, node-role.kubernetes.io/master, kubernetes.io/arch]
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/nodeSelector: {"{key}": a}}}
- name: "the key {key} in affinity"
  for: *keys
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Exists}, {key: "{key}", operator: Exists}]}]}, preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchExpressions: [{key: "{key}", operator: In, values: [a]}]}}]}}}}
- name: "the key {key} in topologySpreadConstraints"
  for: *keys
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/topologySpreadConstraints: [{maxSkew: 1, topologyKey: "{key}", whenUnsatisfiable: DoNotSchedule, labelSelector: {}}]}}
- name: "{says}"
  for:
  - {says: a spread constraint without selector, at: spec/topologySpreadConstraints, value: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: DoNotSchedule}]}
  - {says: an old spread key without selector, at: spec/topologySpreadConstraints, value: [{maxSkew: 1, topologyKey: beta.kubernetes.io/os, whenUnsatisfiable: DoNotSchedule}]}
  - {says: a bad value in a preference, at: spec/affinity, value: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchExpressions: [{key: a, operator: In, values: [b, "c d", "{repeat:64:a}"]}]}}]}}}
  - {says: pod affinity without selector, at: spec/affinity, value: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: t}], preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {topologyKey: t}}]}}}
  - {says: pod anti-affinity without selector, at: spec/affinity, value: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: t, labelSelector: {}}, {topologyKey: t}], preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {topologyKey: t}}]}}}
  - {says: an old key in pod affinity is no reason, at: spec/affinity, value: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: failure-domain.beta.kubernetes.io/zone, labelSelector: {}}]}}}
  - {says: a critical pod, at: metadata/annotations, value: {scheduler.alpha.kubernetes.io/critical-pod: ""}}
  - {says: sysctls in annotations, at: metadata/annotations, value: {security.alpha.kubernetes.io/sysctls: a=b, security.alpha.kubernetes.io/unsafe-sysctls: c=d}}
  - {says: hostAliases with an address twice, at: spec/hostAliases, value: [{ip: 10.0.0.1}, {ip: 10.0.0.1}, {ip: 10.0.0.1}]}
  - {says: a pull secret twice, at: spec/imagePullSecrets, value: [{name: a}, {name: b}, {name: a}]}
  - {says: a pull secret without name, at: spec/imagePullSecrets, value: [{}]}
  - {says: two pull secrets without name, at: spec/imagePullSecrets, value: [{name: ""}, {}]}
  - {says: overhead of a fraction of a byte, at: spec/overhead, value: {memory: 1500m, ephemeral-storage: 0.5}}
  - {says: overhead of a fraction of a CPU, at: spec/overhead, value: {cpu: 1500m}}
  - {says: a fraction of a byte in limits, at: spec/containers/0/resources, value: {limits: {memory: 1500m}}}
  - {says: a fraction of a byte everywhere, at: spec/containers/0/resources, value: {limits: {memory: 1.5, ephemeral-storage: 2.5}, requests: {memory: 0.5, ephemeral-storage: 1500m}}}
  - {says: a fraction of a byte in an init container, at: spec/initContainers, value: [{name: i, image: i, resources: {requests: {memory: 100m}}}]}
  - {says: a fraction of a byte for the pod, at: spec/resources, value: {limits: {memory: 1500m}}}
  - {says: a negative grace period, at: spec/terminationGracePeriodSeconds, value: -1}
  - {says: name servers in long IPv6 forms, at: spec/dnsConfig, value: {nameservers: ["2001:DB8:0:0::1", "fd00::0001"]}}
  - {says: host aliases in a long IPv6 form, at: spec/hostAliases, value: [{ip: "FD00::1"}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/{at}": "{value}"}}
- name: "env: {value}"
  for:
  - {value: [{name: A, value: a}, {name: A, value: b}]}
  - {value: [{name: A, value: a}, {name: A, value: $(A)}]}
  - {value: [{name: A, value: a}, {name: A, value: $(A)b}]}
  - {value: [{name: A, value: a}, {name: A, value: $$(A)b}]}
  - {value: [{name: A, value: a}, {name: A, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]}
  - {value: [{name: A, value: a}, {name: A, value: $(A)b}, {name: A, value: c}, {name: B}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/env: "{value}"}}
- name: env twice in an init container
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/initContainers: [{name: i, image: i, env: [{name: A}, {name: A}]}]}}
- name: "the volume {value}"
  for:
  - {value: {gitRepo: {repository: r}}}
  - {value: {photonPersistentDisk: {pdID: p}}}
  - {value: {scaleIO: {gateway: g, system: s, secretRef: {name: a}, volumeName: v}}}
  - {value: {flocker: {datasetName: a}}}
  - {value: {storageos: {volumeName: a}}}
  - {value: {quobyte: {registry: "a:1", volume: v}}}
  - {value: {glusterfs: {endpoints: e, path: p}}}
  - {value: {cephfs: {monitors: [a]}}}
  - {value: {rbd: {monitors: [a], image: i}}}
  - {value: {ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1500m}, limits: {storage: 2500m}}}}}}}
  - {value: {secret: {secretName: s, items: [{key: a, path: p}, {key: b, path: p/q}]}}}
  - {value: {secret: {secretName: s, items: [{key: a, path: p/}, {key: b, path: p}]}}}
  - {value: {secret: {secretName: s, items: [{key: a, path: p}, {key: b, path: pq}]}}}
  - {value: {configMap: {name: m, items: [{key: a, path: p/q}, {key: b, path: p}, {key: c, path: p/q/r}]}}}
  - {value: {downwardAPI: {items: [{path: p, fieldRef: {fieldPath: metadata.name}}, {path: p, fieldRef: {fieldPath: metadata.uid}}]}}}
  - {value: {projected: {sources: [{secret: {name: s, items: [{key: a, path: p}]}}, {configMap: {name: m, items: [{key: a, path: p/q}]}}]}}}
  - {value: {projected: {sources: [{downwardAPI: {items: [{path: p, fieldRef: {fieldPath: metadata.name}}]}}, {serviceAccountToken: {path: p}}]}}}
  - {value: {projected: {sources: [{serviceAccountToken: {path: p}}, {serviceAccountToken: {path: p}}]}}}
  - {value: {projected: {sources: [{serviceAccountToken: {path: p}}, {clusterTrustBundle: {name: b, path: p/q}}, {clusterTrustBundle: {signerName: a.b/c, path: p/r}}]}}}
  - {value: {projected: {sources: [{serviceAccountToken: {path: p}}, {podCertificate: {signerName: a.b/c, keyType: ED25519, keyPath: p/a, certificateChainPath: p/b, credentialBundlePath: p/c}}]}}}
  - {value: {projected: {sources: [{}, {}]}}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/volumes/0: "{value}", /spec/template/spec/volumes/0/name: v}}
- name: "ports: {value}"
  for:
  - {value: [{containerPort: 80}, {containerPort: 80}]}
  - {value: [{containerPort: 80}, {containerPort: 80, protocol: UDP}]}
  - {value: [{containerPort: 80}, {containerPort: 80, hostPort: 80}]}
  - {value: [{containerPort: 80, hostPort: 81}, {containerPort: 80, hostPort: 82}]}
  - {value: [{containerPort: 80, hostPort: 80}, {containerPort: 80, hostPort: 80, hostIP: 10.0.0.1}]}
  - {value: [{containerPort: 80, hostPort: 80, hostIP: 10.0.0.1}, {containerPort: 80, hostPort: 80, hostIP: 10.0.0.2}]}
  - {value: [{containerPort: 80}, {containerPort: 80}, {containerPort: 80, hostPort: 9}]}
  - {value: [{containerPort: 80, hostIP: 10.0.0.1}]}
  - {value: [{containerPort: 80, hostIP: 10.0.0.1, name: a, protocol: UDP}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/ports: "{value}"}}
- name: "a port of the container again in {says}"
  for:
  - {says: another container, at: containers/1, value: {name: d, image: i, ports: [{containerPort: 80, name: b}]}}
  - {says: another container with the same name, at: containers/1, value: {name: d, image: i, ports: [{containerPort: 81, name: a}]}}
  - {says: an init container with the same name, at: initContainers/0, value: {name: d, image: i, ports: [{containerPort: 81, name: a}]}}
  - {says: a sidecar with the same name, at: initContainers/0, value: {name: d, image: i, restartPolicy: Always, ports: [{containerPort: 81, name: a}]}}
  - {says: an init container, at: initContainers/0, value: {name: d, image: i, ports: [{containerPort: 80}]}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/ports: [{containerPort: 80, name: a}], "/spec/template/spec/{at}": "{value}"}}
- name: "the AppArmor annotation {annotation} beside the field {field} of the pod"
  for:
  - {annotation: runtime/default, field: {type: RuntimeDefault}}
  - {annotation: localhost/a, field: {type: Localhost, localhostProfile: a}}
  - {annotation: unconfined, field: {type: Unconfined}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/metadata/annotations: {container.apparmor.security.beta.kubernetes.io/c: "{annotation}"}, /spec/template/spec/securityContext: {appArmorProfile: "{field}"}}}
- name: annotations for an init container, and none of its fields
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/metadata/annotations: {container.apparmor.security.beta.kubernetes.io/i: runtime/default, container.seccomp.security.alpha.kubernetes.io/i: runtime/default}, /spec/template/spec/initContainers: [{name: i, image: i}]}}
- name: "seccomp: annotations beside a field of the {level}"
  for:
  - {level: pod, at: ""}
  - {level: container, at: containers/0/}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/metadata/annotations: {seccomp.security.alpha.kubernetes.io/pod: runtime/default, container.seccomp.security.alpha.kubernetes.io/c: runtime/default}, "/spec/template/spec/{at}securityContext": {seccompProfile: {type: RuntimeDefault}}}}
- name: warnings of several kinds, in their order
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/nodeSelector: {beta.kubernetes.io/os: a}, /spec/template/spec/volumes: [{name: a, cephfs: {monitors: [a]}}, {name: b, projected: {sources: [{}]}}], /spec/template/spec/hostAliases: [{ip: "FD00::1"}, {ip: "FD00::1"}], /spec/template/spec/terminationGracePeriodSeconds: -1, /spec/template/spec/containers/0/env: [{name: A}, {name: A}], /spec/template/spec/containers/0/ports: [{containerPort: 80, name: a}, {containerPort: 80, name: b}], /spec/template/spec/unknown: 1}}
- name: warnings and an error
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/nodeSelector: {beta.kubernetes.io/os: a}, /spec/template/spec/containers/0/name: A}}
- name: create one with a warning
  do: POST {daemonsets}
  body: {base: daemonset, set: {/spec/template/spec/nodeSelector: {beta.kubernetes.io/os: a}}}
- name: "an update of it, {says}"
  for:
  - {says: a label, value: {metadata: {labels: {l: "1"}}}}
  - {says: nothing, value: {}}
  - {says: minReadySeconds, value: {spec: {minReadySeconds: 1}}}
  - {says: the image, value: {spec: {template: {spec: {containers: [{name: c, image: j}]}}}}}
  - {says: another key that is old, value: {spec: {template: {spec: {nodeSelector: {beta.kubernetes.io/os: null, beta.kubernetes.io/arch: b}}}}}}
  - {says: a warning more, value: {spec: {template: {spec: {terminationGracePeriodSeconds: -1}}}}}
  - {says: no warning left, value: {spec: {template: {spec: {terminationGracePeriodSeconds: 1, nodeSelector: null}}}}}
  do: PATCH {daemonsets}/x
  type: strategic
  body: "{value}"
- name: the status is written with a template that warns
  do: PATCH {daemonsets}/x/status
  type: merge
  body: {spec: {template: {spec: {terminationGracePeriodSeconds: -1}}}, status: {numberReady: 1}}
