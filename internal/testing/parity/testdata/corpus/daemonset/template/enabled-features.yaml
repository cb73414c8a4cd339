shows: fields of enabled features are kept
rows: [daemonset.template.disabled, daemonset.create]
steps:
- name: "kept: {says}"
  for:
  - {says: restartPolicyRules, at: containers/0, value: {name: c, image: i, restartPolicy: Never, restartPolicyRules: [{action: RestartAllContainers, exitCodes: {operator: In, values: [1]}}]}}
  - {says: supplementalGroupsPolicy, at: securityContext, value: {supplementalGroupsPolicy: Strict}}
  - {says: seLinuxChangePolicy, at: securityContext, value: {seLinuxChangePolicy: Recursive}}
  - {says: procMount, at: containers/0/securityContext, value: {procMount: Default}}
  - {says: resizePolicy, at: containers/0/resizePolicy, value: [{resourceName: cpu, restartPolicy: NotRequired}]}
  - {says: hostnameOverride, at: hostnameOverride, value: h}
  - {says: hostUsers, at: hostUsers, value: true}
  - {says: resources of the pod, at: resources, value: {limits: {cpu: 1}}}
  - {says: resourceClaims, at: resourceClaims, value: [{name: a, resourceClaimName: b}]}
  - {says: sleep, at: containers/0/lifecycle, value: {preStop: {sleep: {seconds: 1}}}}
  - {says: schedulingGates, at: schedulingGates, value: [{name: a}]}
  - {says: nodeAffinityPolicy, at: topologySpreadConstraints, value: [{maxSkew: 1, topologyKey: z, whenUnsatisfiable: DoNotSchedule, labelSelector: {}, nodeAffinityPolicy: Honor, nodeTaintsPolicy: Ignore}]}
  - {says: an image volume, at: volumes, value: [{name: a, image: {reference: r, pullPolicy: Always}}]}
  - {says: a clusterTrustBundle, at: volumes, value: [{name: a, projected: {sources: [{clusterTrustBundle: {name: n, path: p, optional: true}}]}}]}
  - {says: a podCertificate with annotations, at: volumes, value: [{name: a, projected: {sources: [{podCertificate: {signerName: a.b/c, keyType: ED25519, keyPath: f, maxExpirationSeconds: 3600, userAnnotations: {a.b/x: y}}}]}}]}
  - {says: an ephemeral claim with a class of attributes, at: volumes, value: [{name: a, ephemeral: {volumeClaimTemplate: {metadata: {labels: {a: b}}, spec: {accessModes: [ReadWriteOncePod], volumeAttributesClassName: v, resources: {requests: {storage: 1}}}}}}]}
  - {says: an ephemeral claim from another namespace, at: volumes, value: [{name: a, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], dataSourceRef: {kind: PersistentVolumeClaim, name: n, namespace: o}, resources: {requests: {storage: 1}}}}}}]}
  - {says: an ephemeral claim from a snapshot, at: volumes, value: [{name: a, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: n}, resources: {requests: {storage: 1}}}}}}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/{at}": "{value}"}}
- name: "kept: fileKeyRef"
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/volumes: [{name: v, emptyDir: {}}], /spec/template/spec/containers/0/env: [{name: A, valueFrom: {fileKeyRef: {volumeName: v, path: p, key: K, optional: true}}}]}}
- name: "kept: recursiveReadOnly"
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/volumes: [{name: v, emptyDir: {}}], /spec/template/spec/containers/0/volumeMounts: [{name: v, mountPath: /a, readOnly: true, recursiveReadOnly: IfPossible}]}}
- name: one without such fields
  do: POST {daemonsets}
  body: {base: daemonset}
- name: "a patch with nothing but a dropped field: {says}"
  for:
  - {says: schedulingGroup, value: {schedulingGroup: {podGroupName: g}}}
  - {says: evictionResponders, value: {evictionResponders: [{name: a.b/c}]}}
  - {says: stopSignal, value: {containers: [{name: c, lifecycle: {stopSignal: SIGTERM}}]}}
  - {says: the same stopSignal again, value: {containers: [{name: c, lifecycle: {stopSignal: SIGTERM}}]}}
  do: PATCH {daemonsets}/x
  type: strategic
  body: {spec: {template: {spec: "{value}"}}}
- name: a JSON patch that adds a dropped field and tests for it
  do: PATCH {daemonsets}/x
  type: json-patch
  body: [{op: add, path: /spec/template/spec/schedulingGroup, value: {podGroupName: g}}, {op: test, path: /spec/template/spec/schedulingGroup/podGroupName, value: g}]
- name: a JSON patch that removes a dropped field
  do: PATCH {daemonsets}/x
  type: json-patch
  body: [{op: remove, path: /spec/template/spec/schedulingGroup}]
- name: apply of dropped fields that another manager wrote
  do: PATCH {daemonsets}/x
  query: {fieldManager: m}
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {template: {spec: {schedulingGroup: {podGroupName: g}, containers: [{name: c, lifecycle: {stopSignal: SIGTERM}}]}}}}
- name: apply of dropped fields with force
  do: PATCH {daemonsets}/x
  query: {fieldManager: m, force: true}
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {template: {spec: {schedulingGroup: {podGroupName: g}, containers: [{name: c, lifecycle: {stopSignal: SIGTERM}}]}}}}
- name: the object at the end
  do: GET {daemonsets}/x
