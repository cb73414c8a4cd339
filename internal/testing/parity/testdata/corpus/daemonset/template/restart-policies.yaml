shows: restartPolicy and restartPolicyRules of a container, and resizePolicy
rows: [daemonset.template.rules, daemonset.create]
steps:
- name: "restartPolicy {policy} in {kind}"
  for:
    kind: [containers, initContainers]
    policy: [Always, OnFailure, Never, "", always]
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/{kind}/0": {name: d, image: i, restartPolicy: "{policy}"}}}
- name: "rules in {kind}, policy {policy}: {rules}"
  for:
    kind: [containers, initContainers]
    policy: [null, Always, Never]
    rules:
    - [{action: Restart, exitCodes: {operator: In, values: [1, 2]}}]
    - [{action: RestartAllContainers, exitCodes: {operator: NotIn, values: []}}]
    - [{action: Stop, exitCodes: {operator: Not, values: [256]}}]
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/{kind}/0": {name: d, image: i, restartPolicy: "{policy}", restartPolicyRules: "{rules}"}}}
- name: "rules: {says}"
  for:
  - {says: none, rules: []}
  - {says: without exit codes, rules: [{action: Restart}]}
  - {says: without action, rules: [{exitCodes: {operator: In, values: [1]}}]}
  - {says: without operator, rules: [{action: Restart, exitCodes: {values: [1]}}]}
  - {says: negative exit code, rules: [{action: Restart, exitCodes: {operator: In, values: [-1, 1, 1]}}]}
  - {says: 256 exit codes, rules: [{action: Restart, exitCodes: {operator: In, values: [1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1]}}]}
  - {says: twenty-one, rules: [&r {action: Restart, exitCodes: {operator: In, values: [1]}}, *r, *r, *r, *r, *r, *r, *r, *r, *r, *r, *r, *r, *r, *r, *r, *r, *r, *r, *r, *r]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/restartPolicy: Never, /spec/template/spec/containers/0/restartPolicyRules: "{rules}"}}
- name: "resizePolicy: {says}"
  for:
  - {says: both resources, value: [{resourceName: cpu, restartPolicy: NotRequired}, {resourceName: memory, restartPolicy: RestartContainer}]}
  - {says: the same resource twice, value: [{resourceName: cpu, restartPolicy: NotRequired}, {resourceName: cpu, restartPolicy: RestartContainer}]}
  - {says: an empty item, value: [{}]}
  - {says: another resource, value: [{resourceName: ephemeral-storage, restartPolicy: NotRequired}]}
  - {says: another policy, value: [{resourceName: cpu, restartPolicy: Restart}]}
  - {says: no policy, value: [{resourceName: cpu}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/resizePolicy: "{value}"}}
- name: "resizePolicy RestartContainer with restartPolicy {policy} of the pod"
  for: {policy: [Never, OnFailure]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/restartPolicy: "{policy}", /spec/template/spec/containers/0/resizePolicy: [{resourceName: cpu, restartPolicy: RestartContainer}]}}
