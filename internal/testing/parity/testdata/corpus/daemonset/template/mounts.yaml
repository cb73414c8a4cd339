shows: validation of volumeMounts and volumeDevices
rows: [daemonset.template.rules, daemonset.create]
steps:
- name: "mounts: {says}"
  for:
  - {says: a volume, value: [{name: e, mountPath: /a, readOnly: true}]}
  - {says: an empty item, value: [{}]}
  - {says: a volume that isn't there, value: [{name: zz, mountPath: /a}]}
  - {says: a path twice, value: [{name: e, mountPath: /a}, {name: m, mountPath: /a}]}
  - {says: a path three times, value: [{name: e, mountPath: /a}, {name: e, mountPath: /a}, {name: e, mountPath: /a}]}
  - {says: a path and the same with a slash, value: [{name: e, mountPath: /a}, {name: e, mountPath: /a/}]}
  - {says: a path with a colon, value: [{name: e, mountPath: "/a:b"}]}
  - {says: a relative path, value: [{name: e, mountPath: a}]}
  - {says: a subPath, value: [{name: e, mountPath: /a, subPath: b/c}]}
  - {says: an absolute subPath, value: [{name: e, mountPath: /a, subPath: /b}]}
  - {says: a subPath with two dots, value: [{name: e, mountPath: /a, subPath: b/../c}]}
  - {says: a subPath that begins with two dots, value: [{name: e, mountPath: /a, subPath: ..b}]}
  - {says: a subPathExpr, value: [{name: e, mountPath: /a, subPathExpr: $(A)/b}]}
  - {says: an absolute subPathExpr, value: [{name: e, mountPath: /a, subPathExpr: /$(A)}]}
  - {says: both kinds of subPath, value: [{name: e, mountPath: /a, subPath: b, subPathExpr: ../c}]}
  - {says: propagation HostToContainer, value: [{name: e, mountPath: /a, mountPropagation: HostToContainer}]}
  - {says: propagation Bidirectional without privilege, value: [{name: e, mountPath: /a, mountPropagation: Bidirectional}]}
  - {says: another propagation, value: [{name: e, mountPath: /a, mountPropagation: Both}]}
  - {says: an empty propagation, value: [{name: e, mountPath: /a, mountPropagation: ""}]}
  - {says: recursiveReadOnly Disabled, value: [{name: e, mountPath: /a, recursiveReadOnly: Disabled}]}
  - {says: recursiveReadOnly Enabled with readOnly, value: [{name: e, mountPath: /a, readOnly: true, recursiveReadOnly: Enabled}]}
  - {says: recursiveReadOnly IfPossible without readOnly, value: [{name: e, mountPath: /a, recursiveReadOnly: IfPossible}]}
  - {says: recursiveReadOnly Enabled with propagation, value: [{name: e, mountPath: /a, readOnly: true, recursiveReadOnly: Enabled, mountPropagation: HostToContainer}]}
  - {says: recursiveReadOnly Enabled with everything wrong, value: [{name: e, mountPath: /a, recursiveReadOnly: Enabled, mountPropagation: Bidirectional}]}
  - {says: another recursiveReadOnly, value: [{name: e, mountPath: /a, recursiveReadOnly: Sometimes}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/volumes: [{name: e, emptyDir: {}}, {name: m, configMap: {name: m}}], /spec/template/spec/containers/0/volumeMounts: "{value}"}}
- name: propagation Bidirectional with {value} for privileged
  for: {value: [true, false]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/volumes: [{name: e, emptyDir: {}}], /spec/template/spec/containers/0/securityContext: {privileged: "{value}"}, /spec/template/spec/containers/0/volumeMounts: [{name: e, mountPath: /a, mountPropagation: Bidirectional}]}}
- name: "devices: {says}"
  for:
  - {says: a claim, value: [{name: p, devicePath: /dev/x}]}
  - {says: an ephemeral volume, value: [{name: g, devicePath: /dev/x}]}
  - {says: an empty item, value: [{}]}
  - {says: a volume that isn't there, value: [{name: zz, devicePath: /dev/x}]}
  - {says: a volume that is no claim, value: [{name: e, devicePath: /dev/x}]}
  - {says: a path twice, value: [{name: p, devicePath: /dev/x}, {name: g, devicePath: /dev/x}]}
  - {says: a name twice, value: [{name: p, devicePath: /dev/x}, {name: p, devicePath: /dev/y}]}
  - {says: a path with two dots, value: [{name: p, devicePath: /dev/../x}]}
  - {says: a relative path, value: [{name: p, devicePath: x}]}
  - {says: a path that is mounted, value: [{name: p, devicePath: /mounted}]}
  - {says: a volume that is mounted, value: [{name: q, devicePath: /dev/x}]}
  do: POST {daemonsets}?dryRun=All
  body:
    base: daemonset
    set:
      /spec/template/spec/volumes:
      - {name: e, emptyDir: {}}
      - {name: p, persistentVolumeClaim: {claimName: p}}
      - {name: q, persistentVolumeClaim: {claimName: q}}
      - {name: g, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], volumeMode: Block, resources: {requests: {storage: 1}}}}}}
      /spec/template/spec/containers/0/volumeMounts: [{name: q, mountPath: /mounted}]
      /spec/template/spec/containers/0/volumeDevices: "{value}"
- name: a device with hostUsers of {value}
  for: {value: [true, false]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/hostUsers: "{value}", /spec/template/spec/volumes: [{name: p, persistentVolumeClaim: {claimName: p}}], /spec/template/spec/containers/0/volumeDevices: [{name: p, devicePath: /dev/x}]}}
