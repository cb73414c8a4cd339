shows: fieldValidation determines whether unknown and duplicate fields are dropped, cause a warning or are rejected
rows: [parameter.fieldvalidation]
report: 44
steps:
- name: something to change
  do: POST {daemonsets}
  save: {ds: ""}
  body: {base: daemonset}
- for: &values
  - {says: Strict, query: fieldValidation=Strict}
  - {says: Warn, query: fieldValidation=Warn}
  - {says: Ignore, query: fieldValidation=Ignore}
  - {says: strict, query: fieldValidation=strict}
  - {says: empty, query: fieldValidation=}
  - {says: not said, query: ""}
  - {says: Strict and Ignore, query: fieldValidation=Strict&fieldValidation=Ignore}
  steps:
  - name: create with wrong fields, {says}
    do: POST {daemonsets}?dryRun=All&{query}
    raw: '{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"Name":"n","name":"y"},"spec":{"minReadySeconds":1,"minReadySeconds":2,"minreadyseconds":3,"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"i","bogus":1}]}}}}'
  - name: create without a mistake, {says}
    do: POST {daemonsets}?dryRun=All&{query}
    body: {base: daemonset, set: {/metadata/name: y}}
  - name: replace with a wrong field, {says}
    do: PUT {daemonsets}/x?dryRun=All&{query}
    body: {base: daemonset, set: {/spec/frob: 1, /status: {frob: 2}}}
  - name: replace the status with a wrong field, {says}
    do: PUT {daemonsets}/x/status?dryRun=All&{query}
    body: {base: daemonset, set: {/spec/frob: 1, /status: {frob: 2}}}
  - name: merge a wrong field, {says}
    do: PATCH {daemonsets}/x?dryRun=All&{query}
    type: merge
    raw: '{"spec":{"frob":1,"minReadySeconds":1,"minReadySeconds":2}}'
  - name: merge a wrong field strategically, {says}
    do: PATCH {daemonsets}/x?dryRun=All&{query}
    type: strategic
    raw: '{"spec":{"frob":1,"minReadySeconds":1,"minReadySeconds":2}}'
  - name: add a wrong field, {says}
    do: PATCH {daemonsets}/x?dryRun=All&{query}
    type: json-patch
    raw: '[{"op":"add","path":"/spec/frob","value":1,"value":2,"frob":3}]'
  - name: apply a wrong field, {says}
    do: PATCH {daemonsets}/x?dryRun=All&fieldManager=me&force=true&{query}
    type: apply
    raw: "apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {name: x}\nspec:\n  frob: 1\n  minReadySeconds: 1\n"
  - name: apply a field twice, {says}
    do: PATCH {daemonsets}/x?dryRun=All&fieldManager=me&force=true&{query}
    type: apply
    raw: "apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {name: x}\nspec:\n  minReadySeconds: 1\n  minReadySeconds: 2\n"
  - name: create a CSR with wrong fields, {says}
    do: POST {csrs}?dryRun=All&{query}
    body: {base: csr, set: {/spec/frob: 1, /status: {Certificate: QQ==}, /Metadata: {}}}
  - name: create in YAML with a field twice, {says}
    do: POST {daemonsets}?dryRun=All&{query}
    type: yaml
    raw: "apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {name: y, frob: 1}\nspec: {selector: {matchLabels: {app: x}}, minReadySeconds: 1, minReadySeconds: 2, template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: i}]}}}\n"
- name: a read, {says}
  for: [{says: strict, query: fieldValidation=strict}, {says: Strict, query: fieldValidation=Strict}]
  do: GET {daemonsets}/x?{query}
- name: many wrong fields
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/metadata/name: y, /a: 1, /b: 1, /c: 1, /d: 1, /e: 1, /f: 1, /g: 1, /h: 1, /i: 1, /j: 1, /k: 1, /l: 1}}
- name: many wrong fields, strictly
  do: POST {daemonsets}?dryRun=All&fieldValidation=Strict
  body: {base: daemonset, set: {/metadata/name: y, /a: 1, /b: 1, /c: 1, /d: 1, /e: 1, /f: 1, /g: 1, /h: 1, /i: 1, /j: 1, /k: 1, /l: 1}}
- name: a wrong field and a wrong value
  do: POST {daemonsets}?fieldValidation=Strict
  body: {base: daemonset, set: {/metadata/name: y, /spec/frob: 1, /spec/minReadySeconds: -1}}
- name: a wrong field and a wrong type
  do: POST {daemonsets}?fieldValidation=Strict
  body: {base: daemonset, set: {/metadata/name: y, /spec/frob: 1, /spec/minReadySeconds: "1"}}
