shows: validation of containers, init containers and ephemeral containers
rows: [daemonset.template.rules, daemonset.create]
steps:
- name: "containers: {says}"
  for:
  - {says: none, value: []}
  - {says: null, value: null}
  - {says: two, value: [{name: a, image: i}, {name: b, image: i}]}
  - {says: two of the same name, value: [{name: a, image: i}, {name: a, image: j}]}
  - {says: three of the same name, value: [{name: a, image: i}, {name: a, image: i}, {name: a, image: i}]}
  - {says: no name, value: [{image: i}]}
  - {says: two without name, value: [{image: i}, {image: j}]}
  - {says: no image, value: [{name: a}]}
  - {says: an empty item, value: [{}]}
  - {says: a null item, value: [null]}
  - {says: an image of one blank, value: [{name: a, image: " "}]}
  - {says: an image with blanks around, value: [{name: a, image: " i:1 "}]}
  - {says: an image that is no reference, value: [{name: a, image: "https://x/y z:@"}]}
  - {says: a name with upper case, value: [{name: A, image: i}]}
  - {says: a name with a dot, value: [{name: a.b, image: i}]}
  - {says: a name with an underscore, value: [{name: a_b, image: i}]}
  - {says: a name of digits, value: [{name: "1", image: i}]}
  - {says: a name that ends with a dash, value: [{name: a-, image: i}]}
  - {says: a name of 63 characters, value: [{name: "{repeat:63:a}", image: i}]}
  - {says: a name of 64 characters, value: [{name: "{repeat:64:a}", image: i}]}
  - {says: every text field, value: [{name: a, image: i, command: [a, ""], args: ["$(A)"], workingDir: w, stdin: true, stdinOnce: true, tty: true, terminationMessagePath: p}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers: "{value}"}}
- name: "{field} of {value}"
  for:
  - {field: imagePullPolicy, value: Never}
  - {field: imagePullPolicy, value: Always}
  - {field: imagePullPolicy, value: always}
  - {field: imagePullPolicy, value: Sometimes}
  - {field: terminationMessagePolicy, value: FallbackToLogsOnError}
  - {field: terminationMessagePolicy, value: file}
  - {field: terminationMessagePath, value: not/absolute}
  - {field: workingDir, value: ../..}
  - {field: targetContainerName, value: c}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/containers/0/{field}": "{value}"}}
- name: "init containers: {says}"
  for:
  - {says: an empty list, value: []}
  - {says: one, value: [{name: a, image: i}]}
  - {says: one with the name of a container, value: [{name: c, image: i}]}
  - {says: two with one name, value: [{name: a, image: i}, {name: a, image: i}]}
  - {says: two empty items, value: [{}, {}]}
  - {says: a bad name and no image, value: [{name: A}]}
  - {says: lifecycle, value: [{name: a, image: i, lifecycle: {preStop: {exec: {command: [x]}}}}]}
  - {says: an empty lifecycle, value: [{name: a, image: i, lifecycle: {}}]}
  - {says: all probes, value: [{name: a, image: i, livenessProbe: {exec: {command: [x]}}, readinessProbe: {exec: {command: [x]}}, startupProbe: {exec: {command: [x]}}}]}
  - {says: restartPolicy Always and everything, value: [{name: a, image: i, restartPolicy: Always, lifecycle: {preStop: {exec: {command: [x]}}}, livenessProbe: {exec: {command: [x]}}, readinessProbe: {exec: {command: [x]}}, startupProbe: {exec: {command: [x]}}}]}
  - {says: restartPolicy Always with bad probes, value: [{name: a, image: i, restartPolicy: Always, lifecycle: {preStop: {}}, livenessProbe: {}, readinessProbe: {terminationGracePeriodSeconds: 3}, startupProbe: {successThreshold: 2}}]}
  - {says: restartPolicy OnFailure with a probe, value: [{name: a, image: i, restartPolicy: OnFailure, livenessProbe: {exec: {command: [x]}}}]}
  - {says: the same hostPort in two of them, value: [{name: a, image: i, ports: [{containerPort: 80, hostPort: 80}]}, {name: b, image: i, ports: [{containerPort: 80, hostPort: 80}]}]}
  - {says: the same hostPort twice in one, value: [{name: a, image: i, ports: [{containerPort: 80, hostPort: 80}, {containerPort: 81, hostPort: 80}]}]}
  - {says: resizePolicy NotRequired, value: [{name: a, image: i, resizePolicy: [{resourceName: cpu, restartPolicy: NotRequired}]}]}
  - {says: resizePolicy RestartContainer, value: [{name: a, image: i, resizePolicy: [{resourceName: cpu, restartPolicy: RestartContainer}]}]}
  - {says: resizePolicy RestartContainer with restartPolicy Always, value: [{name: a, image: i, restartPolicy: Always, resizePolicy: [{resourceName: memory, restartPolicy: RestartContainer}]}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/initContainers: "{value}"}}
- name: "ephemeral containers: {says}"
  for:
  - {says: an empty list, value: []}
  - {says: one, value: [{name: e, image: i}]}
  - {says: one with a target, value: [{name: e, image: i, targetContainerName: c}]}
  - {says: a target that isn't there, value: [{name: e, image: i, targetContainerName: d}]}
  - {says: the name of a container, value: [{name: c, image: i}]}
  - {says: an empty item, value: [{}]}
  - {says: an image with blanks around, value: [{name: e, image: " i"}]}
  - {says: fields that aren't allowed, value: [{name: e, image: i, ports: [{containerPort: 1}], lifecycle: {}, livenessProbe: {exec: {command: [x]}}, resources: {limits: {cpu: 1}}}]}
  - {says: a mount with subPath, value: [{name: e, image: i, volumeMounts: [{name: v, mountPath: /v, subPath: s}, {name: v, mountPath: /w, subPathExpr: $(S)}]}]}
  - {says: a restart policy and a resize policy, value: [{name: e, image: i, restartPolicy: Always, resizePolicy: [{resourceName: cpu, restartPolicy: NotRequired}]}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/volumes: [{name: v, emptyDir: {}}], /spec/template/spec/ephemeralContainers: "{value}"}}
