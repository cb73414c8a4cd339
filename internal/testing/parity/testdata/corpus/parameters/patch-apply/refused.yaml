shows: apply bodies that are rejected for their form, regardless of their content
rows: [patch.apply]
report: 43
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: "{says}"
  for:
  - {says: managedFields, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x, managedFields: [{manager: a}]}}}
  - {says: no managedFields but their list, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x, managedFields: []}}}
  - {says: managedFields of null, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x, managedFields: null}}}
  - {says: another name, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: y}}}
  - {says: no name, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {}}}
  - {says: no metadata, body: {apiVersion: apps/v1, kind: DaemonSet}}
  - {says: a name that is a number, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: 5}}}
  - {says: no apiVersion, body: {kind: DaemonSet, metadata: {name: x}}}
  - {says: no kind, body: {apiVersion: apps/v1, metadata: {name: x}}}
  - {says: a version that is gone, body: {apiVersion: apps/v1beta2, kind: DaemonSet, metadata: {name: x}}}
  - {says: the internal version, body: {apiVersion: apps/__internal, kind: DaemonSet, metadata: {name: x}}}
  - {says: an apiVersion that is a number, body: {apiVersion: 1, kind: DaemonSet, metadata: {name: x}}}
  - {says: an apiVersion with two slashes, body: {apiVersion: a/b/c, kind: DaemonSet, metadata: {name: x}}}
  - {says: another kind, body: {apiVersion: apps/v1, kind: Deployment, metadata: {name: x}}}
  - {says: the kind of the list, body: {apiVersion: apps/v1, kind: DaemonSetList, metadata: {name: x}, items: []}}
  - {says: a List, body: {apiVersion: v1, kind: List, items: []}}
  - {says: another uid, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x, uid: "123"}}}
  - {says: another namespace, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x, namespace: other}}}
  - {says: an old version of the object, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x, resourceVersion: "1"}}}
  - {says: a version of the object that is a word, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x, resourceVersion: y}}}
  - {says: generateName beside the name, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x, generateName: y}}}
  - {says: an unknown field, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {replicas: 5}}}
  - {says: nothing but who it is, body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}}}
  do: PATCH {daemonsets}/x?fieldManager=m
  type: apply
  body: "{body}"
- name: the body is {says}
  for:
  - {says: a list, raw: "[]"}
  - {says: a word, raw: x}
  - {says: "null", raw: "null"}
  - {says: nothing, raw: ""}
  - {says: half an object, raw: "{"}
  - {says: no YAML, raw: "a: b: c"}
  - {says: a tab, raw: "a:\n\tb: c"}
  - {says: a key twice, raw: "apiVersion: apps/v1\nkind: DaemonSet\nkind: DaemonSet\nmetadata:\n  name: x\n"}
  - {says: two documents, raw: "apiVersion: apps/v1\nkind: DaemonSet\nmetadata:\n  name: x\n  labels:\n    first: document\n---\nkind: Frob\n"}
  - {says: an anchor and its alias, raw: "apiVersion: apps/v1\nkind: DaemonSet\nmetadata:\n  name: x\n  labels: &l\n    anchor: yes-it-is\n  annotations: *l\n"}
  - {says: a merge key, raw: "apiVersion: apps/v1\nkind: DaemonSet\nmetadata:\n  <<: {\"name\": \"x\"}\n  labels:\n    merge: key\n"}
  - {says: a tag, raw: "apiVersion: apps/v1\nkind: DaemonSet\nmetadata:\n  name: !!str x\n  labels:\n    tag: !!str 5\n"}
  - {says: words that YAML 1.1 takes for true, raw: "apiVersion: apps/v1\nkind: DaemonSet\nmetadata:\n  name: x\n  labels:\n    truth: yes\n"}
  - {says: a number in octal, raw: "apiVersion: apps/v1\nkind: DaemonSet\nmetadata:\n  name: x\nspec:\n  revisionHistoryLimit: 010\n"}
  - {says: a byte-order mark, raw: "\uFEFFapiVersion: apps/v1\nkind: DaemonSet\nmetadata:\n  name: x\n"}
  - {says: a date as a label, raw: "apiVersion: apps/v1\nkind: DaemonSet\nmetadata:\n  name: x\n  labels:\n    date: 2020-01-01\n"}
  - {says: a number that is a key, raw: "apiVersion: apps/v1\nkind: DaemonSet\nmetadata:\n  name: x\n  labels:\n    5: five\n"}
  do: PATCH {daemonsets}/x?fieldManager=n&force=true
  type: apply
  raw: "{raw}"
- name: of one that isn't there, {says}
  for:
  - {says: a uid, member: uid, value: "123"}
  - {says: a version, member: resourceVersion, value: "1"}
  do: PATCH {daemonsets}/new-{case}?fieldManager=m
  type: apply
  body: {base: daemonset, set: {/metadata/name: "new-{case}", "/metadata/{member}": "{value}"}}
- name: parameters of an apply, {query}
  for: {query: ["", "fieldManager=", fieldManager=p&force=false, fieldManager=p&force=, fieldManager=p&force=yes, fieldManager=p&dryRun=All, "fieldManager=p&force=true&force=false"]}
  do: PATCH {daemonsets}/x?{query}
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x, labels: {parameters: "yes"}}}
- name: force with a patch of type {type}
  for: [{type: merge, raw: "{}"}, {type: strategic, raw: "{}"}, {type: json-patch, raw: "[]"}]
  do: PATCH {daemonsets}/x?force=true
  type: "{type}"
  raw: "{raw}"
