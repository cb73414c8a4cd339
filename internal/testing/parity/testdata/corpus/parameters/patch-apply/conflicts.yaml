shows: field ownership after each step of an apply sequence with several managers
rows: [patch.apply, definition.fieldsv1]
report: 40
steps:
- name: create
  do: POST {daemonsets}?fieldManager=a1
  body: {base: daemonset}
- name: a merge patch of m2
  do: PATCH {daemonsets}/x?fieldManager=m2
  type: merge
  body: {spec: {minReadySeconds: 4}}
- name: apply, {says}
  for:
  - {says: m2 is in its own way, manager: m2, spec: {minReadySeconds: 5}}
  - {says: m2 by force, manager: m2&force=true, spec: {minReadySeconds: 5}}
  - {says: m3 says the same, manager: m3, spec: {minReadySeconds: 5}}
  - {says: m3 says something else, manager: m3, spec: {minReadySeconds: 6}}
  - {says: m3 by force, manager: m3&force=true, spec: {minReadySeconds: 6}}
  do: PATCH {daemonsets}/x?fieldManager={manager}
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: "{spec}"}
- pause: 1100ms
- name: later, {says}
  for:
  - {says: m2 doesn't say it any more, manager: m2, spec: {}}
  - {says: m3 gives up the last hold of it, manager: m3, spec: {}}
  - {says: m4 and two that are in its way, manager: m4, spec: {revisionHistoryLimit: 3, template: {spec: {containers: [{name: c, image: "img:2"}]}}}}
  - {says: "m4 by force of 1, which is force as well", manager: m4&force=1, spec: {revisionHistoryLimit: 3}}
  - {says: m4 by force, manager: m4&force=true, spec: {revisionHistoryLimit: 3, template: {spec: {containers: [{name: c, image: "img:2"}]}}}}
  - {says: m4 alone has the image and can not give it up, manager: m4, spec: {revisionHistoryLimit: 3}}
  - {says: null is no value to own, manager: m6, spec: {minReadySeconds: null}}
  - {says: the selector of another, manager: m7, spec: {selector: {matchLabels: {app: y}}}}
  - {says: the selector of another by force, manager: m7&force=true, spec: {selector: {matchLabels: {app: y}}}}
  do: PATCH {daemonsets}/x?fieldManager={manager}
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: "{spec}"}
- name: two managers in the way of m5
  do: PATCH {daemonsets}/x?fieldManager=m5
  type: apply
  only: [/message, /reason, /code]
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {revisionHistoryLimit: 4, updateStrategy: {type: OnDelete}}}
- name: an update takes what it changes
  do: PATCH {daemonsets}/x?fieldManager=m8
  type: merge
  body: {spec: {revisionHistoryLimit: 9, minReadySeconds: 9}}
- name: m4 finds its field taken
  do: PATCH {daemonsets}/x?fieldManager=m4
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {revisionHistoryLimit: 3}}
- name: an update that removes a field ends its ownership
  do: PATCH {daemonsets}/x?fieldManager=m9
  type: json-patch
  body: [{op: remove, path: /spec/minReadySeconds}]
- name: read
  do: GET {daemonsets}/x
