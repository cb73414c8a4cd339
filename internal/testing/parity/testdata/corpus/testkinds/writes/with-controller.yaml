shows: the same applies to the kinds whose status kube-apiserver also writes itself
rows: [testkinds.writes]
profile: all-kinds
steps:
- for:
  - says: flowschemas
    path: "/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas"
    object: {metadata: {name: x}, spec: {priorityLevelConfiguration: {name: catch-all}}}
    at: /spec/matchingPrecedence
    bad: -1
    status: {conditions: [{type: Tested, status: "True", reason: Test, message: m, lastTransitionTime: "2020-01-01T00:00:00Z"}]}
  - says: apiservices
    path: "/apis/apiregistration.k8s.io/v1/apiservices"
    object: {metadata: {name: v1.parity.example.org}, spec: {group: parity.example.org, version: v1, groupPriorityMinimum: 1, versionPriority: 1}}
    at: /spec/versionPriority
    bad: 0
    status: {conditions: [{type: Tested, status: "True", reason: Test, message: m, lastTransitionTime: "2020-01-01T00:00:00Z"}]}
  steps:
  - name: create invalid {says}
    do: POST {path}
    body: {base: "{object}", set: {"{at}": "{bad}"}}
  - name: create {says}
    do: POST {path}?fieldValidation=Strict
    body: "{object}"
    save: {created: "", named: /metadata/name}
  - name: update {says}
    do: PATCH {path}/{named}
    type: merge
    body: {metadata: {labels: {changed: "yes"}}}
    only: [/metadata/labels, /spec]
  - name: status of {says}
    do: PATCH {path}/{named}/status
    type: merge
    body: {status: "{status}"}
    only: [/status]
  - name: delete {says}
    do: DELETE {path}/{named}
