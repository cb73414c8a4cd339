shows: defaults for pod template fields that are absent, empty or null
rows: [daemonset.template.defaults, daemonset.create]
steps:
- name: "imagePullPolicy for the image {image}"
  for:
    image: [a, "a:latest", "a:1", "a:Latest", "a@sha256:{repeat:64:0}", "a:latest@sha256:{repeat:64:0}", "a:1@sha256:{repeat:64:0}", "localhost:5000/a", "localhost:5000/a:1", "A", "a:", " ", "http://a", "a:latest ", "{repeat:64:0}", x/y/z, docker.io/library/a]
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/image: "{image}"}}
- name: "pullPolicy for the volume of the image {image}"
  for:
    image: [a, "a:latest", "a:1", "a@sha256:{repeat:64:0}", "A:latest"]
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/volumes: [{name: v, image: {reference: "{image}"}}]}}
- name: "{field} of {value} in a container"
  for:
  - {field: imagePullPolicy, value: ""}
  - {field: imagePullPolicy, value: null}
  - {field: terminationMessagePath, value: ""}
  - {field: terminationMessagePath, value: null}
  - {field: terminationMessagePolicy, value: ""}
  - {field: resources, value: null}
  - {field: resources, value: {limits: {}, requests: null}}
  - {field: resources, value: {limits: {cpu: 1, memory: 1Gi}}}
  - {field: resources, value: {requests: {cpu: 0.0001, memory: 1.0001}}}
  - {field: resources, value: {limits: {cpu: 100.5u}}}
  - {field: resources, value: {limits: {cpu: "0.5", memory: 1024Mi, ephemeral-storage: 1e3}}}
  - {field: securityContext, value: {}}
  - {field: securityContext, value: {capabilities: {}, seLinuxOptions: {}, windowsOptions: {}}}
  - {field: ports, value: []}
  - {field: ports, value: [{containerPort: 1}]}
  - {field: ports, value: [{containerPort: 1, hostPort: 0, protocol: "", name: "", hostIP: ""}]}
  - {field: env, value: []}
  - {field: env, value: [{name: A}]}
  - {field: env, value: [{name: A, value: ""}]}
  - {field: env, value: [{name: A, valueFrom: null}]}
  - {field: env, value: [{name: A, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]}
  - {field: env, value: [{name: A, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}]}
  - {field: envFrom, value: [{prefix: "", secretRef: {name: a}}]}
  - {field: command, value: []}
  - {field: stdin, value: false}
  - {field: livenessProbe, value: {exec: {command: [a]}}}
  - {field: livenessProbe, value: {exec: {command: [a]}, initialDelaySeconds: 0, timeoutSeconds: 0, periodSeconds: 0, successThreshold: 0, failureThreshold: 0}}
  - {field: readinessProbe, value: {httpGet: {port: 80}}}
  - {field: startupProbe, value: {httpGet: {port: "a", path: "", scheme: "", host: "", httpHeaders: []}}}
  - {field: livenessProbe, value: {grpc: {port: 80}}}
  - {field: livenessProbe, value: {tcpSocket: {port: 80}, timeoutSeconds: 2, failureThreshold: 4}}
  - {field: lifecycle, value: {}}
  - {field: lifecycle, value: {postStart: {httpGet: {port: 80}}, preStop: {sleep: {seconds: 0}}}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/containers/0/{field}": "{value}"}}
- name: "{field} of {value} in the pod"
  for:
  - {field: restartPolicy, value: ""}
  - {field: dnsPolicy, value: ""}
  - {field: terminationGracePeriodSeconds, value: null}
  - {field: schedulerName, value: ""}
  - {field: securityContext, value: {}}
  - {field: securityContext, value: null}
  - {field: securityContext, value: {supplementalGroups: [], sysctls: []}}
  - {field: serviceAccount, value: a}
  - {field: serviceAccountName, value: a}
  - {field: serviceAccountName, value: ""}
  - {field: hostNetwork, value: false}
  - {field: hostUsers, value: null}
  - {field: shareProcessNamespace, value: false}
  - {field: enableServiceLinks, value: null}
  - {field: tolerations, value: []}
  - {field: nodeSelector, value: {}}
  - {field: affinity, value: {}}
  - {field: affinity, value: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{}]}}}}
  - {field: initContainers, value: []}
  - {field: initContainers, value: [{name: i, image: i, resources: {limits: {cpu: 1}}, ports: [{containerPort: 1}]}]}
  - {field: initContainers, value: [{name: i, image: "i:1", restartPolicy: Always, startupProbe: {httpGet: {port: 1}}, lifecycle: {preStop: {httpGet: {port: 1}}}}]}
  - {field: topologySpreadConstraints, value: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}]}
  - {field: dnsConfig, value: {nameservers: [], searches: [], options: []}}
  - {field: resources, value: {}}
  - {field: resources, value: {limits: {cpu: 1, hugepages-2Mi: 2Mi}}}
  - {field: overhead, value: {cpu: 0.0001}}
  - {field: os, value: null}
  - {field: imagePullSecrets, value: [{name: a}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/{field}": "{value}"}}
- name: "the volume {value}"
  for:
  - {value: {}}
  - {value: {emptyDir: {}}}
  - {value: {emptyDir: null}}
  - {value: {emptyDir: {medium: "", sizeLimit: 0}}}
  - {value: {emptyDir: {sizeLimit: 1500m}}}
  - {value: {hostPath: {path: /a}}}
  - {value: {hostPath: {path: /a, type: null}}}
  - {value: {secret: {secretName: a}}}
  - {value: {secret: {secretName: a, defaultMode: 0, items: []}}}
  - {value: {configMap: {name: a, items: [{key: a, path: b}]}}}
  - {value: {downwardAPI: {items: [{path: a, fieldRef: {fieldPath: metadata.name}}, {path: b, resourceFieldRef: {containerName: c, resource: limits.cpu}}]}}}
  - {value: {projected: {sources: [{serviceAccountToken: {path: t}}, {downwardAPI: {items: [{path: a, fieldRef: {fieldPath: metadata.name}}]}}, {configMap: {name: a}}]}}}
  - {value: {projected: {sources: [{podCertificate: {signerName: a.b/c, keyType: ED25519, keyPath: k}}, {clusterTrustBundle: {name: a, path: p}}]}}}
  - {value: {iscsi: {targetPortal: p, iqn: "iqn.2001-04.com.example:storage", lun: 0}}}
  - {value: {rbd: {monitors: [a], image: i}}}
  - {value: {azureDisk: {diskName: a, diskURI: "https://x.blob/v"}}}
  - {value: {scaleIO: {gateway: g, system: s, secretRef: {name: a}, volumeName: v}}}
  - {value: {ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1.5}}}}}}}
  - {value: {ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], dataSource: {kind: PersistentVolumeClaim, name: p}, resources: {requests: {storage: 1}}}}}}}
  - {value: {nfs: {server: s, path: /p, readOnly: false}}}
  - {value: {csi: {driver: d}}}
  - {value: {flexVolume: {driver: a/b}}}
  - {value: {image: {reference: i, pullPolicy: ""}}}
  - {value: {persistentVolumeClaim: {claimName: a, readOnly: false}}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/volumes/0: "{value}", /spec/template/spec/volumes/0/name: v}}
- name: what is stored of a template with defaults
  do: POST {daemonsets}
  body: {base: daemonset, set: {/spec/template/spec/containers/0/livenessProbe: {httpGet: {port: 80}}, /spec/template/spec/volumes: [{name: v}, {name: w, secret: {secretName: a}}], /spec/template/spec/serviceAccount: a}}
- name: in etcd
  etcd: {get: "/registry/daemonsets/{ns}/x"}
- name: "merge patch of {value}"
  for:
  - {value: {dnsPolicy: null, restartPolicy: null, securityContext: null, schedulerName: null, terminationGracePeriodSeconds: null}}
  - {value: {serviceAccountName: null}}
  - {value: {serviceAccount: b}}
  - {value: {serviceAccountName: c}}
  - {value: {serviceAccountName: null, serviceAccount: null}}
  - {value: {containers: [{name: c, image: "img:latest"}]}}
  - {value: {volumes: [{name: v, configMap: {name: a}}]}}
  do: PATCH {daemonsets}/x
  type: merge
  body: {spec: {template: {spec: "{value}"}}}
- name: a strategic patch of the image to latest keeps the policy
  do: PATCH {daemonsets}/x
  type: strategic
  body: {spec: {template: {spec: {containers: [{name: c, image: "img"}]}}}}
- name: a strategic patch that deletes the policy
  do: PATCH {daemonsets}/x
  type: strategic
  body: {spec: {template: {spec: {containers: [{name: c, imagePullPolicy: null}]}}}}
