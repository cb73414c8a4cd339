shows: each kind with a status is created, refused, updated and deleted
rows: [testkinds.writes]
profile: all-kinds
steps:
- for:
  - says: pods
    path: "/api/v1/namespaces/{ns}/pods"
    object: {metadata: {name: x}, spec: {containers: [{name: c, image: "img:1"}]}}
    at: /spec/restartPolicy
    bad: Seldom
    status: {phase: Running}
  - says: replicationcontrollers
    path: "/api/v1/namespaces/{ns}/replicationcontrollers"
    object: {metadata: {name: x}, spec: {template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: "img:1"}]}}}}
    at: /spec/replicas
    bad: -1
    status: {replicas: 1}
  - says: services
    path: "/api/v1/namespaces/{ns}/services"
    object: {metadata: {name: x}, spec: {type: LoadBalancer, clusterIP: 10.0.0.9, ports: [{port: 80, nodePort: 30009}]}}
    at: /spec
    bad: {clusterIP: None, ports: [{port: 70000}]}
    status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}
  - says: resourcequotas
    path: "/api/v1/namespaces/{ns}/resourcequotas"
    object: {metadata: {name: x}, spec: {hard: {count/things.example.com: "2"}}}
    at: /spec/scopes
    bad: [Other]
    status: {hard: {count/things.example.com: "2"}}
  - says: persistentvolumeclaims
    path: "/api/v1/namespaces/{ns}/persistentvolumeclaims"
    object: {metadata: {name: x}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
    at: /spec/accessModes
    bad: []
    status: {phase: Bound}
  - says: persistentvolumes
    path: "/api/v1/persistentvolumes"
    object: {metadata: {name: x}, spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, hostPath: {path: /x}}}
    at: /spec/accessModes
    bad: []
    status: {phase: Available}
  - says: nodes
    path: "/api/v1/nodes"
    object: {metadata: {name: x}, spec: {podCIDR: 192.0.2.0/24}}
    at: /spec/podCIDR
    bad: none
    status: {capacity: {cpu: "2"}}
  - says: deployments
    path: "/apis/apps/v1/namespaces/{ns}/deployments"
    object: {metadata: {name: x}, spec: {selector: {matchLabels: {app: x}}, template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: "img:1"}]}}}}
    at: /spec/replicas
    bad: -1
    status: {replicas: 1}
  - says: replicasets
    path: "/apis/apps/v1/namespaces/{ns}/replicasets"
    object: {metadata: {name: x}, spec: {selector: {matchLabels: {app: x}}, template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: "img:1"}]}}}}
    at: /spec/replicas
    bad: -1
    status: {replicas: 1}
  - says: statefulsets
    path: "/apis/apps/v1/namespaces/{ns}/statefulsets"
    object: {metadata: {name: x}, spec: {selector: {matchLabels: {app: x}}, template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: "img:1"}]}}}}
    at: /spec/replicas
    bad: -1
    status: {replicas: 1}
  - says: jobs
    path: "/apis/batch/v1/namespaces/{ns}/jobs"
    object: {metadata: {name: x}, spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: "img:1"}]}}}}
    at: /spec/parallelism
    bad: -1
    status: {active: 1}
  - says: cronjobs
    path: "/apis/batch/v1/namespaces/{ns}/cronjobs"
    object: {metadata: {name: x}, spec: {schedule: "@daily", jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: "img:1"}]}}}}}}
    at: /spec/schedule
    bad: often
    status: {lastScheduleTime: "2020-01-01T00:00:00Z"}
  - says: horizontalpodautoscalers v1
    path: "/apis/autoscaling/v1/namespaces/{ns}/horizontalpodautoscalers"
    object: {metadata: {name: x}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: x}, maxReplicas: 3}}
    at: /spec/maxReplicas
    bad: -1
    status: {desiredReplicas: 1}
  - says: horizontalpodautoscalers v2
    path: "/apis/autoscaling/v2/namespaces/{ns}/horizontalpodautoscalers"
    object: {metadata: {name: x}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: x}, maxReplicas: 3}}
    at: /spec/maxReplicas
    bad: -1
    status: {desiredReplicas: 1}
  - says: poddisruptionbudgets
    path: "/apis/policy/v1/namespaces/{ns}/poddisruptionbudgets"
    object: {metadata: {name: x}, spec: {minAvailable: 1, selector: {matchLabels: {app: x}}}}
    at: /spec/minAvailable
    bad: -1
    status: {expectedPods: 1}
  - says: ingresses
    path: "/apis/networking.k8s.io/v1/namespaces/{ns}/ingresses"
    object: {metadata: {name: x}, spec: {defaultBackend: {service: {name: x, port: {number: 80}}}}}
    at: /spec/defaultBackend/service/name
    bad: A_
    status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}
  - says: servicecidrs
    path: "/apis/networking.k8s.io/v1/servicecidrs"
    object: {metadata: {name: x}, spec: {cidrs: [198.51.100.0/24]}}
    at: /spec/cidrs
    bad: [none]
    status: {conditions: [{type: Tested, status: "True", reason: Test, message: m, lastTransitionTime: "2020-01-01T00:00:00Z"}]}
  - says: volumeattachments
    path: "/apis/storage.k8s.io/v1/volumeattachments"
    object: {metadata: {name: x}, spec: {attacher: x, nodeName: x, source: {persistentVolumeName: x}}}
    at: /spec/nodeName
    bad: A_
    status: {attached: true}
  - says: devicetaintrules
    path: "/apis/resource.k8s.io/v1/devicetaintrules"
    object: {metadata: {name: x}, spec: {taint: {key: k, effect: NoSchedule}}}
    at: /spec/taint/effect
    bad: Other
    status: {conditions: [{type: Tested, status: "True", reason: Test, message: m, lastTransitionTime: "2020-01-01T00:00:00Z"}]}
  - says: resourceclaims
    path: "/apis/resource.k8s.io/v1/namespaces/{ns}/resourceclaims"
    object: {metadata: {name: x}, spec: {devices: {requests: [{name: r, exactly: {deviceClassName: c}}]}}}
    at: /spec/devices/requests/0/name
    bad: A_
    status: {allocation: {devices: {results: [{request: r, driver: x, pool: p, device: d}]}}}
  - says: validatingadmissionpolicies
    path: "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies"
    object: {metadata: {name: x}, spec: {matchConstraints: {resourceRules: [{apiGroups: [none.example.com], apiVersions: [v1], operations: [CREATE], resources: [things]}]}, validations: [{expression: "true"}]}}
    at: /spec/validations/0/expression
    bad: "1"
    status: {observedGeneration: 1}
  - says: storageversionmigrations
    path: "/apis/storagemigration.k8s.io/v1/storageversionmigrations"
    object: {metadata: {name: x}, spec: {resource: {group: example.com, resource: things}}}
    at: /spec/resource/resource
    bad: ""
    status: {resourceVersion: "1"}
  - says: prioritylevelconfigurations
    path: "/apis/flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations"
    object: {metadata: {name: x}, spec: {type: Limited, limited: {limitResponse: {type: Reject}}}}
    at: /spec/type
    bad: Other
    status: {conditions: [{type: Tested, status: "True", reason: Test, message: m, lastTransitionTime: "2020-01-01T00:00:00Z"}]}
  - says: podcertificaterequests
    path: "/apis/certificates.k8s.io/v1/namespaces/{ns}/podcertificaterequests"
    object: {metadata: {name: x}, spec: {signerName: example.com/x, podName: x, podUID: p, serviceAccountName: x, serviceAccountUID: s, nodeName: x, nodeUID: u, stubPKCS10Request: "MH8wMwIBADAAMCowBQYDK2VwAyEAhdc9v85epx4VOG6Bisk4vvWpoR8na3ux3WYzlxvLaQSgADAFBgMrZXADQQAtD0kqAW+OGof+kizXUU+Q9uCAu6yRkajAWiiihEZ+2dEZAtjB8wDqfwfMAl9sV2/3Z4sXLJyd8kEuCrOQb/ED"}}
    at: /spec/signerName
    bad: x
    status: {conditions: [{type: Denied, status: "True", reason: Test, message: m, lastTransitionTime: "2020-01-01T00:00:00Z"}]}
  - says: csinodes
    path: "/apis/storage.k8s.io/v1/csinodes"
    object: {metadata: {name: x}, spec: {drivers: [{name: x, nodeID: x}]}}
    at: /spec/drivers/0/nodeID
    bad: ""
    status: {storageHealth: [{name: x}]}
  steps:
  - name: create invalid {says}
    do: POST {path}
    body: {base: "{object}", set: {"{at}": "{bad}"}}
  - name: create {says}
    do: POST {path}?fieldValidation=Strict
    body: "{object}"
    save: {created: "", named: /metadata/name}
  - name: update {says}
    do: PUT {path}/{named}
    body: {base: "{created}", set: {/metadata/labels/changed: "yes"}}
  - name: status of {says}
    do: PATCH {path}/{named}/status
    type: merge
    body: {status: "{status}"}
  - name: delete {says}
    do: DELETE {path}/{named}
