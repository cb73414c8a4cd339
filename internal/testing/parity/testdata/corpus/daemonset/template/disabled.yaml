shows: pod template fields with disabled feature gates are dropped without being validated
rows: [daemonset.template.disabled, daemonset.create]
steps:
- name: "{field} of {value}"
  for:
  - {field: volumes, value: [{name: v, emptyDir: {mode: 0700}}]}
  - {field: volumes, value: [{name: v, emptyDir: {mode: -1}}]}
  - {field: volumes, value: [{name: v, secret: {secretName: s, defaultUser: 5, items: [{key: k, path: p, user: 6}]}}]}
  - {field: volumes, value: [{name: v, secret: {secretName: s, defaultUser: -5, items: [{key: k, path: p, user: -6}]}}]}
  - {field: volumes, value: [{name: v, configMap: {name: s, defaultUser: 5, items: [{key: k, path: p, user: 6}]}}]}
  - {field: volumes, value: [{name: v, downwardAPI: {defaultUser: 5, items: [{path: p, user: 6, fieldRef: {fieldPath: metadata.name}}]}}]}
  - {field: volumes, value: [{name: v, projected: {defaultUser: 5, sources: [{serviceAccountToken: {path: t, user: 6}}, {secret: {name: s, items: [{key: k, path: p, user: 7}]}}, {clusterTrustBundle: {name: b, path: c, user: 8}}, {podCertificate: {signerName: a.b/c, keyType: ED25519, keyPath: k, user: 9}}, {downwardAPI: {items: [{path: d, user: 1, fieldRef: {fieldPath: metadata.name}}]}}, {configMap: {name: m, items: [{key: k, path: e, user: 2}]}}]}}]}
  - {field: schedulingGroup, value: {podGroupName: g}}
  - {field: schedulingGroup, value: {}}
  - {field: schedulingGroup, value: {podGroupName: G_}}
  - {field: workloadRef, value: {name: w, podGroup: g}}
  - {field: evictionResponders, value: [{name: a.b/c, priority: 1000}]}
  - {field: evictionResponders, value: [{name: bad, priority: -1}, {}]}
  - {field: tolerations, value: [{key: a, operator: Gt, value: "1"}]}
  - {field: initContainers, value: [{name: i, image: i, restartPolicy: Always, lifecycle: {stopSignal: SIGTERM}, livenessProbe: {httpGet: {port: 1, protocol: HTTP2}}}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/{field}": "{value}"}}
- name: "{field} of {value} in a container"
  for:
  - {field: lifecycle, value: {stopSignal: SIGTERM}}
  - {field: lifecycle, value: {stopSignal: SIGNOTHING}}
  - {field: lifecycle, value: {stopSignal: SIGTERM, preStop: {exec: {command: [a]}}}}
  - {field: lifecycle, value: {postStart: {httpGet: {port: 80, protocol: HTTP2}}}}
  - {field: livenessProbe, value: {httpGet: {port: 80, protocol: HTTP1}}}
  - {field: livenessProbe, value: {httpGet: {port: 80, protocol: HTTP3}}}
  - {field: readinessProbe, value: {httpGet: {port: 80, scheme: HTTPS, host: h, protocol: HTTP2}}}
  - {field: livenessProbe, value: {grpc: {port: 80, mode: TLS}}}
  - {field: startupProbe, value: {grpc: {port: 80, mode: Other}}}
  - {field: volumeMounts, value: [{name: v, mountPath: /a, bindMountOptions: [noexec]}]}
  - {field: volumeMounts, value: [{name: v, mountPath: /a, bindMountOptions: [exec, exec]}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/volumes: [{name: v, emptyDir: {}}], "/spec/template/spec/containers/0/{field}": "{value}"}}
- name: stopSignal with os {os}
  for: {os: [linux, windows]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/os: {name: "{os}"}, /spec/template/spec/containers/0/lifecycle: {stopSignal: SIGUSR1}}}
- name: hostNetwork without the users of the host
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/hostNetwork: true, /spec/template/spec/hostUsers: false}}
- name: the annotation {key}
  for:
    key: [pod.beta.kubernetes.io/init-containers, pod.alpha.kubernetes.io/init-containers, pod.beta.kubernetes.io/init-container-statuses, pod.alpha.kubernetes.io/init-container-statuses, pod.beta.kubernetes.io/other]
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/metadata/annotations: {"{key}": "[]", other: a}}}
- name: only such an annotation
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/metadata/annotations: {pod.beta.kubernetes.io/init-containers: "[]"}}}
- name: with fieldValidation=Strict
  do: POST {daemonsets}?dryRun=All&fieldValidation=Strict
  body: {base: daemonset, set: {/spec/template/spec/volumes: [{name: v, emptyDir: {mode: 0700}}], /spec/template/spec/schedulingGroup: {podGroupName: g}}}
- name: create by apply
  do: PATCH {daemonsets}/x?fieldManager=m
  type: apply
  body: {base: daemonset, set: {/spec/template/spec/volumes: [{name: v, emptyDir: {mode: 0700}}], /spec/template/spec/containers/0/lifecycle: {stopSignal: SIGTERM}}}
- name: apply them again
  do: PATCH {daemonsets}/x?fieldManager=m
  type: apply
  body: {base: daemonset, set: {/spec/template/spec/volumes: [{name: v, emptyDir: {mode: 0700}}], /spec/template/spec/containers/0/lifecycle: {stopSignal: SIGTERM}}}
- name: "merge patch of {value}"
  for:
  - {value: {volumes: [{name: v, emptyDir: {mode: 0700}}]}}
  - {value: {schedulingGroup: {podGroupName: g}}}
  - {value: {evictionResponders: [{name: a.b/c, priority: 1}]}}
  - {value: {tolerations: [{key: a, operator: Lt, value: "1"}]}}
  - {value: {hostNetwork: true, hostUsers: false}}
  do: PATCH {daemonsets}/x
  type: merge
  body: {spec: {template: {spec: "{value}"}}}
- name: replaced
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/spec/template/spec/containers/0/livenessProbe: {grpc: {port: 80, mode: TLS}}, /spec/template/metadata/annotations: {pod.beta.kubernetes.io/init-containers: "[]"}}}
