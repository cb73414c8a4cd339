shows: each kind without a status is created, refused, updated and deleted
rows: [testkinds.writes]
profile: all-kinds
steps:
- for:
  - says: podtemplates
    path: "/api/v1/namespaces/{ns}/podtemplates"
    object: {metadata: {name: x}, template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: "img:1"}]}}}
    at: /template/spec/containers
    bad: []
  - says: endpoints
    path: "/api/v1/namespaces/{ns}/endpoints"
    object: {metadata: {name: x}, subsets: [{addresses: [{ip: 192.0.2.1}], ports: [{port: 80}]}]}
    at: /subsets/0/addresses/0/ip
    bad: none
  - says: serviceaccounts
    path: "/api/v1/namespaces/{ns}/serviceaccounts"
    object: {metadata: {name: x}, automountServiceAccountToken: false}
    at: /metadata/name
    bad: A_
  - says: limitranges
    path: "/api/v1/namespaces/{ns}/limitranges"
    object: {metadata: {name: x}, spec: {limits: [{type: Container, max: {cpu: "2"}}]}}
    at: /spec/limits/0/type
    bad: Other
  - says: endpointslices
    path: "/apis/discovery.k8s.io/v1/namespaces/{ns}/endpointslices"
    object: {metadata: {name: x}, addressType: IPv4, endpoints: [{addresses: [192.0.2.1]}]}
    at: /addressType
    bad: Other
  - says: ingressclasses
    path: "/apis/networking.k8s.io/v1/ingressclasses"
    object: {metadata: {name: x}, spec: {controller: example.com/x}}
    at: /spec/controller
    bad: x
  - says: networkpolicies
    path: "/apis/networking.k8s.io/v1/namespaces/{ns}/networkpolicies"
    object: {metadata: {name: x}, spec: {podSelector: {}}}
    at: /spec/policyTypes
    bad: [Other]
  - says: ipaddresses
    path: "/apis/networking.k8s.io/v1/ipaddresses"
    object: {metadata: {name: 192.0.2.9}, spec: {parentRef: {resource: things, name: x}}}
    at: /spec/parentRef/name
    bad: ""
  - says: runtimeclasses
    path: "/apis/node.k8s.io/v1/runtimeclasses"
    object: {metadata: {name: x}, handler: x}
    at: /handler
    bad: A_
  - says: priorityclasses
    path: "/apis/scheduling.k8s.io/v1/priorityclasses"
    object: {metadata: {name: x}, value: 5}
    at: /value
    bad: 2000000000
  - says: storageclasses
    path: "/apis/storage.k8s.io/v1/storageclasses"
    object: {metadata: {name: x}, provisioner: example.com/x}
    at: /reclaimPolicy
    bad: Other
  - says: csidrivers
    path: "/apis/storage.k8s.io/v1/csidrivers"
    object: {metadata: {name: x}, spec: {}}
    at: /spec/fsGroupPolicy
    bad: Other
  - says: csistoragecapacities
    path: "/apis/storage.k8s.io/v1/namespaces/{ns}/csistoragecapacities"
    object: {metadata: {name: x}, storageClassName: x, capacity: 1Gi}
    at: /storageClassName
    bad: A_
  - says: volumeattributesclasses
    path: "/apis/storage.k8s.io/v1/volumeattributesclasses"
    object: {metadata: {name: x}, driverName: x, parameters: {a: b}}
    at: /driverName
    bad: ""
  - says: deviceclasses
    path: "/apis/resource.k8s.io/v1/deviceclasses"
    object: {metadata: {name: x}, spec: {}}
    at: /spec/selectors
    bad: [{}]
  - says: resourceclaimtemplates
    path: "/apis/resource.k8s.io/v1/namespaces/{ns}/resourceclaimtemplates"
    object: {metadata: {name: x}, spec: {spec: {devices: {requests: [{name: r, exactly: {deviceClassName: c}}]}}}}
    at: /spec/spec/devices/requests/0/name
    bad: A_
  - says: resourceslices
    path: "/apis/resource.k8s.io/v1/resourceslices"
    object: {metadata: {name: x}, spec: {driver: x, allNodes: true, pool: {name: p, resourceSliceCount: 1}}}
    at: /spec/driver
    bad: ""
  - says: validatingadmissionpolicybindings
    path: "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings"
    object: {metadata: {name: x}, spec: {policyName: none, validationActions: [Deny]}}
    at: /spec/validationActions
    bad: [Other]
  - says: mutatingadmissionpolicies
    path: "/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicies"
    object: {metadata: {name: x}, spec: {matchConstraints: {resourceRules: [{apiGroups: [none.example.com], apiVersions: [v1], operations: [CREATE], resources: [things]}]}, reinvocationPolicy: Never, mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{ }"}}]}}
    at: /spec/reinvocationPolicy
    bad: Other
  - says: mutatingadmissionpolicybindings
    path: "/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicybindings"
    object: {metadata: {name: x}, spec: {policyName: none}}
    at: /spec/policyName
    bad: ""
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
  - name: delete {says}
    do: DELETE {path}/{named}
