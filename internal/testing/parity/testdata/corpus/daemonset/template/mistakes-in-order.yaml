shows: the order of validation errors in a pod template that has many
rows: [daemonset.template.rules, daemonset.create]
steps:
- name: mistakes in all parts of the pod
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/metadata/labels/-a: b, /spec/template/metadata/annotations: {a/b/c: d}, /spec/template/spec: {containers: [{name: A_, image: ""}], initContainers: [{name: B_, image: i, restartPolicy: Sometimes}], ephemeralContainers: [{}], volumes: [{name: V_, hostPath: {}}], restartPolicy: Maybe, dnsPolicy: Some, nodeSelector: {-a: -b}, securityContext: {runAsUser: -1, fsGroup: -1, sysctls: [{name: "!"}]}, imagePullSecrets: [{}], affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {}}, podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{}]}}, dnsConfig: {nameservers: [a]}, readinessGates: [{conditionType: -}], topologySpreadConstraints: [{}], schedulingGates: [{}], resourceClaims: [{}], serviceAccountName: S_, nodeName: N_, activeDeadlineSeconds: 0, hostname: H_, subdomain: U_, tolerations: [{}], hostAliases: [{ip: a}], priorityClassName: P_, runtimeClassName: R_, preemptionPolicy: Q, overhead: {cpu: -1}, os: {name: o}, hostnameOverride: O_, schedulerName: X_, resources: {limits: {cpu: -1}}}}}
- name: mistakes in all parts of a container, in {kind}
  for: {kind: [containers, initContainers]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/{kind}/0": {name: C_, image: "", ports: [{containerPort: 0, protocol: X, hostPort: -1, hostIP: a, name: P_}], env: [{}], envFrom: [{}], volumeMounts: [{}], volumeDevices: [{}], imagePullPolicy: Q, terminationMessagePolicy: T, resources: {limits: {cpu: -1}, requests: {memory: -1}, claims: [{}]}, resizePolicy: [{}], securityContext: {runAsUser: -1, runAsGroup: -1, procMount: X, privileged: true, allowPrivilegeEscalation: false, seccompProfile: {}, appArmorProfile: {}}, livenessProbe: {}, readinessProbe: {timeoutSeconds: -1}, startupProbe: {httpGet: {port: 0}}, lifecycle: {postStart: {}, preStop: {exec: {}}}, restartPolicy: Sometimes, restartPolicyRules: [{}]}}}
- name: mistakes in volumes of many types
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/volumes: [{name: a}, {name: a, secret: {}}, {name: b, configMap: {items: [{}]}}, {name: c, nfs: {}}, {name: d, iscsi: {}}, {name: e, persistentVolumeClaim: {}}, {name: f, csi: {}}, {name: g, fc: {}}, {name: h, image: {}}, {name: i, ephemeral: {}}, {name: j, projected: {sources: [{secret: {}, configMap: {}}]}}, {name: k, downwardAPI: {items: [{}]}}, {name: l, flexVolume: {}}, {name: m, azureFile: {}}, {name: n, vsphereVolume: {}}, {name: o, portworxVolume: {}}, {name: p, cinder: {}}]}}
- name: mistakes in two containers and in an init container of the same name
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers: [{name: c, image: i, ports: [{containerPort: 80, name: p}, {containerPort: 81, name: p}]}, {name: c, ports: [{containerPort: 80, hostPort: 80}, {containerPort: 81, hostPort: 80}]}], /spec/template/spec/initContainers: [{name: c, image: i, livenessProbe: {tcpSocket: {port: 80}}, lifecycle: {preStop: {exec: {command: [a]}}}}]}}
- name: mistakes in the template, the selector and the strategy
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/selector: {matchLabels: {app: z}}, /spec/minReadySeconds: -1, /spec/updateStrategy: {type: Never}, /spec/template/spec/containers/0/image: "", /spec/template/spec/restartPolicy: Never, /spec/template/spec/activeDeadlineSeconds: 5, /spec/template/spec/volumes: [{name: a, gcePersistentDisk: {pdName: p}}]}}
- name: "a disk that many pods would share: {value}"
  for:
  - {value: {gcePersistentDisk: {pdName: p}}}
  - {value: {gcePersistentDisk: {pdName: p, readOnly: true}}}
  - {value: {awsElasticBlockStore: {volumeID: v}}}
  - {value: {azureDisk: {diskName: d, diskURI: "https://a.blob.core.windows.net/b/c.vhd", kind: Dedicated}}}
  - {value: {iscsi: {targetPortal: "10.0.0.1:3260", iqn: "iqn.2001-04.com.example:a", lun: 0}}}
  - {value: {persistentVolumeClaim: {claimName: a}}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/volumes/0: "{value}", /spec/template/spec/volumes/0/name: a}}
