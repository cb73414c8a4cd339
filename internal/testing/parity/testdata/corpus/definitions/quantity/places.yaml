shows: how quantities in other fields are stored and compared
rows: [definition.quantity]
steps:
- name: a size of {value} of an empty directory
  for: {value: [1Gi, 1500m, "0", "0.1", 1024Ki, 1e3, 64MB, "-1"]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/volumes: [{name: v, emptyDir: {sizeLimit: "{value}"}}]}}
- name: a divisor of {value} for {resource}
  for:
    resource: [limits.cpu, limits.memory]
    value: ["0", "1", 1m, 1Mi, "2", 1k, "", "-1", 1Mib]
  do: POST {daemonsets}?dryRun=All
  only: [/spec/template/spec/containers/0/env, /message, /details]
  body: {base: daemonset, set: {/spec/template/spec/containers/0/env: [{name: e, valueFrom: {resourceFieldRef: {resource: "{resource}", divisor: "{value}"}}}]}}
- name: requests and limits, {says}
  for:
  - {says: the same in another form, r: {memory: 1024Mi}, l: {memory: 1Gi}}
  - {says: a little more, r: {memory: "1073741825"}, l: {memory: 1Gi}}
  - {says: more in millis, r: {cpu: 1001m}, l: {cpu: "1"}}
  - {says: less in decimals, r: {cpu: "0.9999"}, l: {cpu: 1000m}}
  - {says: huge pages, r: {hugepages-2Mi: 2Mi, memory: "1"}, l: {hugepages-2Mi: 2Mi}}
  - {says: huge pages of a fraction, r: {hugepages-2Mi: 3Mi, memory: "1"}, l: {hugepages-2Mi: 3Mi}}
  - {says: a device in parts, r: {example.com/gpu: 500m}, l: {example.com/gpu: 500m}}
  - {says: a device as a whole, r: {example.com/gpu: "1e0"}, l: {example.com/gpu: 1000m}}
  - {says: storage, r: {ephemeral-storage: 0.5Gi}, l: {ephemeral-storage: 1e9}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/resources: {requests: "{r}", limits: "{l}"}}}
- name: overhead
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/overhead: {cpu: 250.5m, memory: 120Mi}}}
- name: one that is kept
  do: POST {daemonsets}
  body: {base: daemonset, set: {/spec/template/spec/containers/0/resources: {limits: {cpu: "0.5", memory: 2048Mi}}}}
- name: the same in another form is no change
  do: PATCH {daemonsets}/x
  type: merge
  body: {spec: {template: {spec: {containers: [{name: c, image: "img:1", resources: {limits: {cpu: 500m, memory: 2Gi}}}]}}}}
- name: apply it in another form
  do: PATCH {daemonsets}/x?fieldManager=me
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {template: {spec: {containers: [{name: c, resources: {limits: {cpu: "0.50", memory: 2Gi}}}]}}}}
- name: apply more
  do: PATCH {daemonsets}/x?fieldManager=me
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {template: {spec: {containers: [{name: c, resources: {limits: {cpu: "0.51", memory: 2Gi}}}]}}}}
- name: apply what is none
  do: PATCH {daemonsets}/x?fieldManager=me&force=true
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {template: {spec: {containers: [{name: c, resources: {limits: {cpu: frob}}}]}}}}
- name: patch what is none
  do: PATCH {daemonsets}/x
  type: strategic
  body: {spec: {template: {spec: {containers: [{name: c, resources: {limits: {cpu: 1x}}}]}}}}
- name: JSON Patch what is none
  do: PATCH {daemonsets}/x
  type: json-patch
  body: [{op: replace, path: /spec/template/spec/containers/0/resources/limits/cpu, value: "1 "}]
- name: JSON Patch, test in another form
  do: PATCH {daemonsets}/x
  type: json-patch
  body: [{op: test, path: /spec/template/spec/containers/0/resources/limits/cpu, value: "0.5"}]
