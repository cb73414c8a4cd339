shows: the default plugins set priorities and limits, and enforce Pod Security
rows: [testkinds.admission]
profile: all-kinds
steps:
- name: create a LimitRange
  do: POST /api/v1/namespaces/{ns}/limitranges
  body: {metadata: {name: x}, spec: {limits: [{type: Container, max: {cpu: "2"}}]}}
- name: create a Pod with {says}
  for:
  - {says: a priority, field: priorityClassName, value: system-node-critical}
  - {says: an unknown priority, field: priorityClassName, value: none}
  - {says: an unknown runtime, field: runtimeClassName, value: none}
  do: POST /api/v1/namespaces/{ns}/pods
  body: {metadata: {name: "{case}"}, spec: {containers: [{name: c, image: "img:1"}], "{field}": "{value}"}}
- name: create a restricted namespace
  do: POST {namespaces}
  body: {base: namespace, set: {/metadata/labels: {pod-security.kubernetes.io/enforce: restricted}}}
- name: create a Pod there
  do: POST /api/v1/namespaces/{id}/pods
  body: {metadata: {name: x}, spec: {containers: [{name: c, image: "img:1"}]}}
- name: create a CronJob there
  do: POST /apis/batch/v1/namespaces/{id}/cronjobs
  body: {metadata: {name: x}, spec: {schedule: "@daily", jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: "img:1"}]}}}}}}
