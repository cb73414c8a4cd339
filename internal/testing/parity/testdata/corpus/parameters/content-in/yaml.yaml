shows: YAML bodies are parsed as by sigs.k8s.io/yaml, which reads only the first document
rows: [content.in]
steps:
- name: "{says}"
  for:
  - {says: two documents, labels: "{ a: b}", end: "---\nkind: Frob\n"}
  - {says: the end of the document, labels: "{ a: b}", end: "...\nkind: Frob\n"}
  - {says: anchors, labels: "&l { a: b}", end: "x: *l\n"}
  - {says: a label of yes, labels: "{ a: yes}", end: ""}
  - {says: a label that is a date, labels: "{ a: 2020-01-01}", end: ""}
  - {says: a label that is a number, labels: "{ a: 5}", end: ""}
  - {says: a label that is a quoted number, labels: "{ a: '5'}", end: ""}
  - {says: a label of null, labels: "{ a: ~}", end: ""}
  - {says: a key that is a number, labels: "{5: a}", end: ""}
  - {says: a key that is true, labels: "{ true: a}", end: ""}
  - {says: a key that is a fraction, labels: "{1.50: a}", end: ""}
  - {says: a number in octal, labels: "{ a: b}", end: "  minReadySeconds: 010\n"}
  - {says: a number in the octal of YAML 1.2, labels: "{ a: b}", end: "  minReadySeconds: 0o10\n"}
  - {says: a number in hexadecimal, labels: "{ a: b}", end: "  minReadySeconds: 0x10\n"}
  - {says: a number in base 2, labels: "{ a: b}", end: "  minReadySeconds: 0b10\n"}
  - {says: a number with underscores, labels: "{ a: b}", end: "  minReadySeconds: 1_0\n"}
  - {says: a number with an exponent, labels: "{ a: b}", end: "  minReadySeconds: 1e1\n"}
  - {says: a number in base 60, labels: "{ a: b}", end: "  minReadySeconds: 1:10\n"}
  - {says: a number with a fraction of zero, labels: "{ a: b}", end: "  minReadySeconds: 2.0\n"}
  - {says: infinity, labels: "{ a: b}", end: "  minReadySeconds: .inf\n"}
  - {says: no number, labels: "{ a: b}", end: "  minReadySeconds: .nan\n"}
  - {says: a key twice, labels: "{ a: b, a: c}", end: ""}
  - {says: a key and the same with quotes, labels: "{ a: b, 'a': c}", end: ""}
  - {says: a merge key, labels: "{<<: { a: b}, c: d}", end: ""}
  - {says: a tag of another language, labels: "{ a: !ruby/object x}", end: ""}
  - {says: a tag that makes a text of a number, labels: "{ a: !!str 5}", end: ""}
  - {says: a text over lines, labels: "{ a: 'b\n\n  c'}", end: ""}
  - {says: a directive behind, labels: "{ a: b}", end: "%YAML 1.2\n"}
  do: POST {daemonsets}?dryRun=All
  type: yaml
  raw: "apiVersion: apps/v1\nkind: DaemonSet\nmetadata:\n  name: x\n  labels: {labels}\nspec:\n  selector:\n    matchLabels:\n      app: x\n  template:\n    metadata:\n      labels:\n        app: x\n    spec:\n      containers:\n      - name: c\n        image: i\n{end}"
- name: strictly, {says}
  for:
  - {says: a key twice, raw: "kind: DaemonSet\nkind: DaemonSet\nmetadata: {\"name\": p, \"name\": q}\n"}
  - {says: an unknown field, raw: "kind: DaemonSet\nspec: {\"replicas\": 1}\n"}
  - {says: an anchor that is used twice, raw: "kind: DaemonSet\nmetadata:\n  labels: &l {\"a\": b}\n  annotations: *l\n  frob: *l\n"}
  - {says: the second document has the mistake, raw: "kind: DaemonSet\n---\nfrob: 1\n"}
  do: POST {daemonsets}?fieldValidation=Strict
  type: yaml
  raw: "{raw}"
