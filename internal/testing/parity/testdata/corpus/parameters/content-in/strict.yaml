shows: strict decoding reports every field in decoding order, in JSON and YAML
rows: [content.in, parameter.fieldvalidation]
report: 44
steps:
- name: sent as {type}, fieldValidation={mode}
  for:
    type: [json, yaml]
    mode: [Strict, Warn, Ignore, strict, ""]
  do: POST {daemonsets}?fieldValidation={mode}&dryRun=All
  type: "{type}"
  raw: '{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"x","Name":"y"},"spec":{"minReadySeconds":1,"minReadySeconds":2,"minreadyseconds":3,"selector":{"matchLabels":{"app":"x","app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"i","bogus":1}]}}}}'
- name: strictly, {says}
  for:
  - {says: a field of another version, at: /spec/templateGeneration, value: 1}
  - {says: an unknown field that is null, at: /spec/frob, value: null}
  - {says: an unknown map, at: /frob, value: {a: {b: c}}}
  - {says: an unknown field of the status, at: /status, value: {phase: x}}
  - {says: an unknown resource is none, at: /spec/template/spec/containers/0/resources, value: {limits: {frob: 1}}}
  - {says: an unknown resource of its own, at: /spec/template/spec/containers/0/resources, value: {limits: {example.com/frob: 1}}}
  - {says: a name with a dot, at: /spec/a.b, value: 1}
  - {says: a name with a bracket and a quote, at: '/spec/a["b', value: 1}
  - {says: a name that is nothing, at: /spec/, value: 1}
  - {says: names in capitals, at: /Spec, value: {selector: null}}
  - {says: a volume with a wrong source, at: /spec/template/spec/volumes, value: [{name: v, emptyDirs: {}}]}
  - {says: the second of a list, at: /spec/template/spec/containers/-, value: {name: d, image: d, ports: [{containerPort: 1}, {containerPort: 2, frob: 1}]}}
  - {says: an unknown member of a quantity, at: /spec/template/spec/overhead, value: {cpu: {value: 1}}}
  - {says: an unknown field of a managed field, at: /metadata/managedFields, value: [{manager: m, frob: 1}]}
  do: POST {daemonsets}?fieldValidation=Strict&dryRun=All
  body: {base: daemonset, set: {"{at}": "{value}"}}
- name: sixteen unknown fields, {mode}
  do: POST {daemonsets}?fieldValidation={mode}&dryRun=All
  for: {mode: [Strict, Warn]}
  body: {base: daemonset, set: {/spec/a: 1, /spec/b: 1, /spec/c: 1, /spec/d: 1, /spec/e: 1, /spec/f: 1, /spec/g: 1, /spec/h: 1, /spec/i: 1, /spec/j: 1, /spec/k: 1, /spec/l: 1, /spec/m: 1, /spec/n: 1, /spec/o: 1, /spec/p: 1}}
- name: a CSR with unknown and repeated fields, {mode}
  for: {mode: [Strict, Warn]}
  do: POST {csrs}?fieldValidation={mode}&dryRun=All
  raw: '{"metadata":{"name":"{id}"},"spec":{"request":"{b64:robot.csr.pem}","signerName":"example.com/robot","usages":["client auth"],"usages":["client auth"],"Usages":[],"expirationseconds":3600,"frob":1},"status":{"phase":1}}'
- name: create a CSR
  do: POST {csrs}
  body: {base: csr}
- name: put to {at} with an unknown field, strictly
  for: {at: [status, approval]}
  do: PUT {csrs}/{id}/{at}?fieldValidation=Strict
  body: {base: csr, set: {/status: {conditions: [{type: Approved, status: "True", frob: 1}]}}}
- name: an unknown field of the options of a deletion
  do: DELETE {csrs}/{id}?fieldValidation=Strict&dryRun=All
  body: {apiVersion: v1, kind: DeleteOptions, frob: 1, propagationpolicy: Foreground}
