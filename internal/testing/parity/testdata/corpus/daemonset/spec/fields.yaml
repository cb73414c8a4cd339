shows: unknown fields, wrong types, and the order of validation errors
rows: [daemonset.spec, daemonset.create, parameter.fieldvalidation]
steps:
- name: with {says}
  for:
  - {says: replicas, at: /spec/replicas, value: 2}
  - {says: paused, at: /spec/paused, value: true}
  - {says: templateGeneration, at: /spec/templateGeneration, value: 7}
  - {says: a field in another spelling, at: /spec/minreadyseconds, value: 7}
  - {says: an unknown field at the top, at: /frob, value: 7}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "g1-{case}", "{at}": "{value}"}}
- name: with an unknown field of metadata
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: f6, /metadata/clusterName: c, /metadata/initializers: {}}}
- name: with {says}
  for:
  - {says: an empty template, at: /spec/template, value: {}}
  - {says: a template of null, at: /spec/template, value: null}
  - {says: a template that is a list, at: /spec/template, value: []}
  - {says: another restart policy, at: /spec/template/spec/restartPolicy, value: OnFailure}
  - {says: a restart policy nobody knows, at: /spec/template/spec/restartPolicy, value: Maybe}
  - {says: a deadline, at: /spec/template/spec/activeDeadlineSeconds, value: 5}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "g3-{case}", "{at}": "{value}"}}
- name: with mistakes everywhere
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: N_1, /metadata/labels: {-a: b}, /spec/selector: {}, /spec/template/spec/containers: [], /spec/template/spec/restartPolicy: Never, /spec/template/spec/activeDeadlineSeconds: 5, /spec/minReadySeconds: -1, /spec/updateStrategy: {rollingUpdate: {maxSurge: 1}}, /spec/revisionHistoryLimit: -1}}
- name: unknown fields, {mode}
  for: {mode: [Ignore, Warn, Strict, Bogus]}
  do: POST {daemonsets}
  query: {fieldValidation: "{mode}"}
  body: {base: daemonset, set: {/metadata/name: "v-{case}", /spec/replicas: 2, /spec/updateStrategy: {rollingUpdate: {partition: 1}}}}
