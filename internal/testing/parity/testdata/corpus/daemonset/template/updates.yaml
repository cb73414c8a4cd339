shows: an updated template is validated like a new one
rows: [daemonset.template.rules, daemonset.replace, daemonset.patch, daemonset.generation]
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset, set: {/spec/template/spec/volumes: [{name: v, emptyDir: {}}, {name: w, secret: {secretName: s}}], /spec/template/spec/containers/0/volumeMounts: [{name: v, mountPath: /v}, {name: w, mountPath: /w}], /spec/template/spec/containers/0/env: [{name: A, value: a}, {name: B, value: b}], /spec/template/spec/containers/0/ports: [{containerPort: 80, name: http}], /spec/template/spec/tolerations: [{key: a, operator: Exists}]}}
- name: "strategic: {says}"
  for:
  - {says: another source for a volume, value: {volumes: [{name: v, hostPath: {path: /}}]}}
  - {says: another source for a volume with retainKeys, value: {volumes: [{name: v, $retainKeys: [name, hostPath], hostPath: {path: /}}]}}
  - {says: the volume away from under its mount, value: {volumes: [{name: v, $patch: delete}]}}
  - {says: a mount of a volume that isn't there, value: {containers: [{name: c, volumeMounts: [{name: zz, mountPath: /z}]}]}}
  - {says: a mount at a path that is taken, value: {containers: [{name: c, volumeMounts: [{name: w, mountPath: /v}]}]}}
  - {says: env in another order, value: {containers: [{name: c, env: [{name: B}, {name: A}], $setElementOrder/env: [{name: B}, {name: A}]}]}}
  - {says: a value and a source for env, value: {containers: [{name: c, env: [{name: A, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]}]}}
  - {says: a source in place of the value of env, value: {containers: [{name: c, env: [{name: A, value: null, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]}]}}
  - {says: a port of another protocol, value: {containers: [{name: c, ports: [{containerPort: 80, protocol: UDP}]}]}}
  - {says: a port that is there with another name, value: {containers: [{name: c, ports: [{containerPort: 80, name: web}]}]}}
  - {says: tolerations, value: {tolerations: [{key: b, operator: Exists}]}}
  - {says: a bad toleration, value: {tolerations: [{key: "a b", operator: Exists}]}}
  - {says: an init container, value: {initContainers: [{name: i, image: i}]}}
  - {says: the init container with a probe, value: {initContainers: [{name: i, livenessProbe: {exec: {command: [a]}}}]}}
  - {says: pull secrets, value: {imagePullSecrets: [{name: a}, {name: b}]}}
  - {says: another restartPolicy, value: {restartPolicy: Never}}
  - {says: an active deadline, value: {activeDeadlineSeconds: 5}}
  - {says: host aliases of the same address, value: {hostAliases: [{ip: 10.0.0.1, hostnames: [a]}]}}
  - {says: a spread constraint, value: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: t, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}]}}
  - {says: a second action for the same key, value: {topologySpreadConstraints: [{maxSkew: 2, topologyKey: t, whenUnsatisfiable: ScheduleAnyway, labelSelector: {}}]}}
  - {says: resources, value: {containers: [{name: c, resources: {limits: {cpu: 1}, requests: {cpu: 500m}}}]}}
  - {says: limits below the requests, value: {containers: [{name: c, resources: {limits: {cpu: 100m}}}]}}
  - {says: the same resources in another form, value: {containers: [{name: c, resources: {limits: {cpu: 1000m}, requests: {cpu: "0.5"}}}]}}
  - {says: nodeSelector, value: {nodeSelector: {a: b, c: d}}}
  - {says: a key of nodeSelector away, value: {nodeSelector: {a: null}}}
  - {says: the only container away, value: {containers: [{name: c, $patch: delete}]}}
  do: PATCH {daemonsets}/x
  type: strategic
  body: {spec: {template: {spec: "{value}"}}}
- name: "merge: {says}"
  for:
  - {says: no labels, value: {metadata: {labels: null}}}
  - {says: a label more, value: {metadata: {labels: {more: a}}}}
  - {says: a bad label, value: {metadata: {labels: {more: "a b"}}}}
  - {says: another value for the label of the selector, value: {metadata: {labels: {app: y}}}}
  - {says: an annotation, value: {metadata: {annotations: {a: b}}}}
  - {says: metadata that isn't for a template, value: {metadata: {name: n, creationTimestamp: "2020-01-02T03:04:05Z"}}}
  - {says: null for the spec, value: {spec: null}}
  - {says: an ephemeral container, value: {spec: {ephemeralContainers: [{name: e, image: i}]}}}
  - {says: two containers of one name, value: {spec: {containers: [{name: d, image: i}, {name: d, image: i}]}}}
  do: PATCH {daemonsets}/x
  type: merge
  body: {spec: {template: "{value}"}}
- name: "apply by another manager: {says}"
  for:
  - {says: a container of its own, value: {containers: [{name: own, image: "i:1"}]}}
  - {says: the same image as now, value: {containers: [{name: c, image: "img:1"}]}}
  - {says: another image, value: {containers: [{name: c, image: "img:2"}]}}
  - {says: a bad container, value: {containers: [{name: own}]}}
  - {says: none of it, value: {}}
  do: PATCH {daemonsets}/x?fieldManager=other
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {template: {spec: "{value}"}}}
- name: "replaced with {says}"
  for:
  - {says: a template without defaults, value: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: "img:1"}]}}}
  - {says: the same again, value: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: "img:1"}]}}}
  - {says: the defaults written out, value: {metadata: {labels: {app: x}, creationTimestamp: null}, spec: {containers: [{name: c, image: "img:1", imagePullPolicy: IfNotPresent, resources: {}, terminationMessagePath: /dev/termination-log, terminationMessagePolicy: File}], dnsPolicy: ClusterFirst, restartPolicy: Always, schedulerName: default-scheduler, securityContext: {}, terminationGracePeriodSeconds: 30}}}
  - {says: a template with a mistake, value: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: "img:1", ports: [{containerPort: 0}]}]}}}
  - {says: a template with a mistake and other labels, value: {metadata: {labels: {app: y}}, spec: {containers: []}}}
  - {says: no template, value: null}
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/spec/template: "{value}"}}
