shows: each group has its own field selectors for the same Events
rows: [event.list, event.groups, parameter.selectors, definition.fieldselectorrequirement]
steps:
- name: create {name}
  for:
  - {name: a, at: "{events}", base: event, set: /involvedObject, value: {kind: Pod, namespace: "{ns}", name: p, uid: u, apiVersion: v1, resourceVersion: "7", fieldPath: "spec.containers{1}"}}
  - {name: b, at: "{events}", base: event, set: /source, value: {host: here}}
  - {name: c, at: "{new-events}", base: new-event, set: /type, value: Warning}
  do: POST {at}
  body: {base: "{base}", set: {/metadata/name: "{name}", "{set}": "{value}"}}
- name: "{group}, {s}"
  for:
    of: [{group: core, at: "{events}"}, {group: events.k8s.io, at: "{new-events}"}]
    s:
    - metadata.name=a
    - metadata.namespace=default
    - "metadata.namespace={ns}"
    - reason=Started
    - reason!=Started
    - type=Warning
    - source=robot
    - source=example.com/robot
    - source=
    - reportingComponent=example.com/robot
    - reportingController=example.com/robot
    - reportingInstance=robot-1
    - action=Start
    - message=x
    - note=x
    - count=3
    - involvedObject.kind=Pod
    - involvedObject.namespace=default
    - involvedObject.name=p
    - involvedObject.uid=u
    - involvedObject.apiVersion=v1
    - involvedObject.resourceVersion=7
    - "involvedObject.fieldPath=spec.containers{1}"
    - involvedObject.frob=x
    - regarding.kind=Pod
    - regarding.namespace=default
    - regarding.name=p
    - regarding.uid=u
    - regarding.apiVersion=v1
    - regarding.resourceVersion=7
    - "regarding.fieldPath=spec.containers{1}"
    - regarding.frob=x
    - "involvedObject.kind=DaemonSet,type!=Warning"
    - "regarding.kind=DaemonSet,type!=Warning"
    - frob
  do: GET {at}
  query: {fieldSelector: "{s}"}
  accept: partial-list
- name: "{at}, {says}"
  for:
    at: ["{all-events}", "{all-new-events}"]
    how:
    - {says: all namespaces, q: "fieldSelector=metadata.namespace%3D{ns}"}
    - {says: a namespace and a name, q: "fieldSelector=metadata.namespace%3D{ns},metadata.name%3Da"}
  do: GET {at}?{q}
- name: without rights, {at}
  for: {at: ["{events}", "{new-events}", "{all-events}", "{all-new-events}"]}
  do: GET {at}
  as: bob
