shows: validation of env and envFrom
rows: [daemonset.template.rules, daemonset.create]
steps:
- name: "env: {says}"
  for:
  - {says: a plain value, value: [{name: A, value: b}]}
  - {says: no name, value: [{value: b}]}
  - {says: an empty item, value: [{}]}
  - {says: a name with an equals sign, value: [{name: "A=B"}]}
  - {says: a name with a blank, value: [{name: "a b"}]}
  - {says: a name with dots and dashes, value: [{name: a.b-c_d}]}
  - {says: a name that begins with a digit, value: [{name: 1a}]}
  - {says: a name of signs, value: [{name: "!#$%&*()"}]}
  - {says: a name that isn't ASCII, value: [{name: "größe"}]}
  - {says: a name with a control character, value: [{name: "a\tb"}]}
  - {says: a name of one dot, value: [{name: .}]}
  - {says: a name of two dots, value: [{name: ..}]}
  - {says: a number for the value, value: [{name: A, value: 1}]}
  - {says: true for the value, value: [{name: A, value: true}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/env: "{value}"}}
- name: "valueFrom: {says}"
  for:
  - {says: empty, value: {}}
  - {says: fieldRef without path, value: {fieldRef: {}}}
  - {says: fieldRef metadata.name, value: {fieldRef: {fieldPath: metadata.name}}}
  - {says: fieldRef with apiVersion, value: {fieldRef: {apiVersion: v1, fieldPath: metadata.namespace}}}
  - {says: fieldRef with another apiVersion, value: {fieldRef: {apiVersion: v2, fieldPath: metadata.name}}}
  - {says: fieldRef metadata.uid, value: {fieldRef: {fieldPath: metadata.uid}}}
  - {says: fieldRef spec.nodeName, value: {fieldRef: {fieldPath: spec.nodeName}}}
  - {says: fieldRef spec.serviceAccountName, value: {fieldRef: {fieldPath: spec.serviceAccountName}}}
  - {says: fieldRef spec.host, value: {fieldRef: {fieldPath: spec.host}}}
  - {says: fieldRef status.hostIP, value: {fieldRef: {fieldPath: status.hostIP}}}
  - {says: fieldRef status.hostIPs, value: {fieldRef: {fieldPath: status.hostIPs}}}
  - {says: fieldRef status.podIPs, value: {fieldRef: {fieldPath: status.podIPs}}}
  - {says: fieldRef status.phase, value: {fieldRef: {fieldPath: status.phase}}}
  - {says: fieldRef spec.restartPolicy, value: {fieldRef: {fieldPath: spec.restartPolicy}}}
  - {says: fieldRef metadata.labels, value: {fieldRef: {fieldPath: metadata.labels}}}
  - {says: fieldRef to a label, value: {fieldRef: {fieldPath: "metadata.labels['a.b/c']"}}}
  - {says: fieldRef to a bad label, value: {fieldRef: {fieldPath: "metadata.labels['a/b/c']"}}}
  - {says: fieldRef to an annotation in upper case, value: {fieldRef: {fieldPath: "metadata.annotations['A.B/C']"}}}
  - {says: fieldRef to an annotation without key, value: {fieldRef: {fieldPath: "metadata.annotations['']"}}}
  - {says: fieldRef with a subscript where there is none, value: {fieldRef: {fieldPath: "metadata.name['a']"}}}
  - {says: fieldRef to nowhere, value: {fieldRef: {fieldPath: nowhere}}}
  - {says: resourceFieldRef empty, value: {resourceFieldRef: {}}}
  - {says: resourceFieldRef without resource, value: {resourceFieldRef: {resource: ""}}}
  - {says: resourceFieldRef limits.cpu, value: {resourceFieldRef: {resource: limits.cpu}}}
  - {says: resourceFieldRef of a container that isn't there, value: {resourceFieldRef: {containerName: zz, resource: requests.ephemeral-storage, divisor: 1Mi}}}
  - {says: resourceFieldRef limits.cpu in 1m, value: {resourceFieldRef: {resource: limits.cpu, divisor: 1m}}}
  - {says: resourceFieldRef limits.cpu in 2m, value: {resourceFieldRef: {resource: limits.cpu, divisor: 2m}}}
  - {says: resourceFieldRef limits.cpu in 1000m, value: {resourceFieldRef: {resource: limits.cpu, divisor: 1000m}}}
  - {says: resourceFieldRef limits.memory in 1Mi, value: {resourceFieldRef: {resource: limits.memory, divisor: 1Mi}}}
  - {says: resourceFieldRef limits.memory in 10Mi, value: {resourceFieldRef: {resource: limits.memory, divisor: 10Mi}}}
  - {says: resourceFieldRef limits.memory in 1024Ki, value: {resourceFieldRef: {resource: limits.memory, divisor: 1024Ki}}}
  - {says: resourceFieldRef requests.ephemeral-storage in 1m, value: {resourceFieldRef: {resource: requests.ephemeral-storage, divisor: 1m}}}
  - {says: resourceFieldRef of huge pages, value: {resourceFieldRef: {resource: limits.hugepages-2Mi, divisor: 1Mi}}}
  - {says: resourceFieldRef of huge pages in 3, value: {resourceFieldRef: {resource: requests.hugepages-2Mi, divisor: 3}}}
  - {says: resourceFieldRef of another resource, value: {resourceFieldRef: {resource: limits.gpu}}}
  - {says: resourceFieldRef with a bad divisor, value: {resourceFieldRef: {resource: limits.cpu, divisor: x}}}
  - {says: configMapKeyRef, value: {configMapKeyRef: {name: a, key: b}}}
  - {says: configMapKeyRef empty, value: {configMapKeyRef: {}}}
  - {says: configMapKeyRef with a bad name, value: {configMapKeyRef: {name: A_B, key: b}}}
  - {says: configMapKeyRef with a bad key, value: {configMapKeyRef: {name: a, key: "b c"}}}
  - {says: configMapKeyRef with the key .., value: {configMapKeyRef: {name: a, key: ..}}}
  - {says: configMapKeyRef with a key that begins with .., value: {configMapKeyRef: {name: a, key: ..b, optional: true}}}
  - {says: secretKeyRef, value: {secretKeyRef: {name: a, key: b, optional: false}}}
  - {says: secretKeyRef empty, value: {secretKeyRef: {}}}
  - {says: secretKeyRef with a bad key, value: {secretKeyRef: {name: a, key: b/c}}}
  - {says: two sources, value: {secretKeyRef: {name: a, key: b}, configMapKeyRef: {name: a, key: b}}}
  - {says: two bad sources, value: {secretKeyRef: {name: a}, fieldRef: {}}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/env: [{name: A, valueFrom: "{value}"}]}}
- name: a value and valueFrom
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/env: [{name: A, value: a, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]}}
- name: a value and an empty valueFrom
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/env: [{name: A, value: a, valueFrom: {}}]}}
- name: "fileKeyRef: {says}"
  for:
  - {says: of an emptyDir, value: {volumeName: e, path: a/b, key: K}}
  - {says: empty, value: {}}
  - {says: of a volume that isn't there, value: {volumeName: zz, path: a, key: K}}
  - {says: of a configMap volume, value: {volumeName: m, path: a, key: K, optional: true}}
  - {says: a bad volume name, value: {volumeName: E_, path: a, key: K}}
  - {says: a path with two dots, value: {volumeName: e, path: a/../b, key: K}}
  - {says: an absolute path, value: {volumeName: e, path: /a, key: K}}
  - {says: a key with an equals sign, value: {volumeName: e, path: a, key: "K="}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/volumes: [{name: e, emptyDir: {}}, {name: m, configMap: {name: m}}], /spec/template/spec/containers/0/env: [{name: A, valueFrom: {fileKeyRef: "{value}"}}]}}
- name: a fileKeyRef in an init container, of a volume that isn't there
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/initContainers: [{name: i, image: i, env: [{name: A, valueFrom: {fileKeyRef: {volumeName: zz, path: a, key: K}}}]}]}}
- name: "envFrom: {says}"
  for:
  - {says: a configMap, value: [{configMapRef: {name: a}}]}
  - {says: a secret with a prefix, value: [{prefix: A_, secretRef: {name: a, optional: true}}]}
  - {says: a bad prefix, value: [{prefix: "A=", secretRef: {name: a}}]}
  - {says: a prefix that begins with a digit, value: [{prefix: "1.", secretRef: {name: a}}]}
  - {says: an empty item, value: [{}]}
  - {says: the second is empty, value: [{secretRef: {name: a}}, {}]}
  - {says: a configMap without name, value: [{configMapRef: {}}]}
  - {says: a secret without name, value: [{secretRef: {}}]}
  - {says: names that are bad, value: [{configMapRef: {name: A}}, {secretRef: {name: a_b}}]}
  - {says: both, value: [{configMapRef: {name: a}, secretRef: {name: a}}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/envFrom: "{value}"}}
