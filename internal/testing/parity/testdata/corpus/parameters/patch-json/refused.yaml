shows: a failing JSON Patch operation is a client error, and the patch's syntax is checked first
rows: [patch.json]
report: 47
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: the body is {says}
  for:
  - {says: a failing test, raw: '[{"op":"test","path":"/metadata/name","value":"other"}]'}
  - {says: a test of nothing for null, raw: '[{"op":"test","path":"/spec/nope","value":null}]'}
  - {says: a test of nothing for a value, raw: '[{"op":"test","path":"/spec/nope","value":1}]'}
  - {says: a removal of nothing, raw: '[{"op":"remove","path":"/spec/nope"}]'}
  - {says: a path without a slash, raw: '[{"op":"add","path":"invalid","value":1}]'}
  - {says: no JSON, raw: feafeczea}
  - {says: nothing, raw: ""}
  - {says: a space, raw: " "}
  - {says: an object, raw: '{"op":"add"}'}
  - {says: a string, raw: '"x"'}
  - {says: a number as an operation, raw: '[1]'}
  - {says: a list in a list, raw: '[[]]'}
  - {says: "null as an operation", raw: '[null]'}
  - {says: an unknown operation, raw: '[{"op":"frob","path":"/spec"}]'}
  - {says: an operation in capitals, raw: '[{"op":"ADD","path":"/metadata/labels/a","value":"b"}]'}
  - {says: an operation without a path, raw: '[{"op":"add"}]'}
  - {says: an add without a value, raw: '[{"op":"add","path":"/metadata/labels/a"}]'}
  - {says: an operation without op, raw: '[{"path":"/metadata/labels/a","value":"b"}]'}
  - {says: a path that is a number, raw: '[{"op":"add","path":1,"value":"b"}]'}
  - {says: a word for a number, raw: '[{"op":"replace","path":"/spec/minReadySeconds","value":"x"}]'}
  - {says: a fraction for a number, raw: '[{"op":"replace","path":"/spec/minReadySeconds","value":1.5}]'}
  - {says: a number beyond int32, raw: '[{"op":"replace","path":"/spec/minReadySeconds","value":2147483648}]'}
  - {says: a number as a label, raw: '[{"op":"add","path":"/metadata/labels/a","value":1}]'}
  - {says: no operation at all, raw: '[]'}
  - {says: "null", raw: "null"}
  - {says: a removal of the name, raw: '[{"op":"remove","path":"/metadata/name"}]'}
  - {says: another uid, raw: '[{"op":"replace","path":"/metadata/uid","value":"x"}]'}
  - {says: no uid, raw: '[{"op":"remove","path":"/metadata/uid"}]'}
  - {says: a kind that isn't served, raw: '[{"op":"replace","path":"/kind","value":"Deployment"}]'}
  - {says: the kind of the list, raw: '[{"op":"replace","path":"/kind","value":"DaemonSetList"}]'}
  - {says: a version that isn't served, raw: '[{"op":"replace","path":"/apiVersion","value":"apps/v9"}]'}
  - {says: the internal version, raw: '[{"op":"replace","path":"/apiVersion","value":"apps/__internal"}]'}
  - {says: no kind, raw: '[{"op":"remove","path":"/kind"}]'}
  - {says: no metadata, raw: '[{"op":"remove","path":"/metadata"}]'}
  - {says: nothing in place of all, raw: '[{"op":"replace","path":"","value":{}}]'}
  - {says: a removal of all, raw: '[{"op":"remove","path":""}]'}
  - {says: another namespace, raw: '[{"op":"add","path":"/metadata/namespace","value":"zz"}]'}
  - {says: an old version of the object, raw: '[{"op":"replace","path":"/metadata/resourceVersion","value":"1"}]'}
  - {says: a version of the object that is a word, raw: '[{"op":"replace","path":"/metadata/resourceVersion","value":"x"}]'}
  - {says: two lists, raw: '[][]'}
  - {says: a list with a comma too many, raw: '[{"op":"test","path":"/kind","value":"DaemonSet"},]'}
  do: PATCH {daemonsets}/x
  type: json-patch
  raw: "{raw}"
- name: a container is put before the last one
  do: PATCH {daemonsets}/x
  type: json-patch
  body: [{op: add, path: /spec/template/spec/containers/-1, value: {name: d, image: d}}]
- name: of an object that isn't there, {says}
  for:
  - {says: a test, raw: '[{"op":"test","path":"/kind","value":"DaemonSet"}]'}
  - {says: no JSON, raw: feafeczea}
  do: PATCH {daemonsets}/missing
  type: json-patch
  raw: "{raw}"
