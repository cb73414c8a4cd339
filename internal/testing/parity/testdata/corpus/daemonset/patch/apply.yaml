shows: apply creates and updates, and removes fields that are no longer in the configuration
rows: [daemonset.patch, patch.apply]
steps:
- name: apply creates
  do: PATCH {daemonsets}/x?fieldManager=m
  type: apply
  body: {base: daemonset}
- name: apply, the same
  do: PATCH {daemonsets}/x?fieldManager=m
  type: apply
  body: {base: daemonset}
- name: apply, minReadySeconds
  do: PATCH {daemonsets}/x?fieldManager=m
  type: apply
  body: {base: daemonset, set: {/spec/minReadySeconds: 5}}
- name: apply, without it again
  do: PATCH {daemonsets}/x?fieldManager=m
  type: apply
  body: {base: daemonset}
- name: apply, {says}
  for:
  - {says: another image, at: /spec/template/spec/containers/0/image, value: "img:2"}
  - {says: a second container, at: /spec/template/spec/containers/-, value: {name: d, image: d}}
  - {says: the same container twice, at: /spec/template/spec/containers/-, value: {name: c, image: d}}
  - {says: another selector, at: /spec/selector/matchLabels, value: {app: y}}
  - {says: both of surge and unavailable, at: /spec/updateStrategy, value: {rollingUpdate: {maxSurge: 1, maxUnavailable: 1}}}
  - {says: a version that is old, at: /metadata/resourceVersion, value: "1"}
  - {says: another uid, at: /metadata/uid, value: u}
  - {says: another name, at: /metadata/name, value: y}
  - {says: another namespace, at: /metadata/namespace, value: other}
  - {says: managedFields, at: /metadata/managedFields, value: []}
  - {says: an unknown field, at: /spec/replicas, value: 5}
  - {says: no kind, at: /kind, value: ""}
  do: PATCH {daemonsets}/x?fieldManager=m
  type: apply
  body: {base: daemonset, set: {"{at}": "{value}"}}
- name: apply, a status
  do: PATCH {daemonsets}/x?fieldManager=m
  type: apply
  body: {base: daemonset, set: {/metadata/labels/status: "yes", "/spec/template/spec/containers/0/image": "img:2", /status: {numberReady: 5}}}
- name: another manager, another image
  do: PATCH {daemonsets}/x?fieldManager=n
  type: apply
  body: {base: daemonset, set: {"/spec/template/spec/containers/0/image": "img:3"}}
- name: another manager, by force
  do: PATCH {daemonsets}/x?fieldManager=n&force=true
  type: apply
  body: {base: daemonset, set: {"/spec/template/spec/containers/0/image": "img:3"}}
- name: no manager
  do: PATCH {daemonsets}/x
  type: apply
  body: {base: daemonset}
- name: apply creates nothing without a selector
  do: PATCH {daemonsets}/y?fieldManager=m
  type: apply
  body: {base: daemonset, set: {/metadata/name: y, /spec/selector: null}}
