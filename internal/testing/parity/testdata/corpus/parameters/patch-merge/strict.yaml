shows: fieldValidation determines whether unknown and duplicate fields in a patch are dropped, cause a warning or are rejected
rows: [patch.merge, patch.strategic, patch.json, parameter.fieldvalidation]
report: 46
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: "{type}, {says}, {mode}"
  for:
    mode: ["", Strict]
    patch:
    - {type: merge, says: an unknown field, raw: '{"spec":{"replicas":2}}'}
    - {type: strategic, says: an unknown field, raw: '{"spec":{"replicas":2}}'}
    - {type: json-patch, says: an unknown field, raw: '[{"op":"add","path":"/spec/replicas","value":2}]'}
    - {type: apply, says: an unknown field, raw: '{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"x"},"spec":{"replicas":2}}'}
    - {type: merge, says: a field twice, raw: '{"spec":{"minReadySeconds":1,"minReadySeconds":2}}'}
    - {type: strategic, says: a field twice, raw: '{"spec":{"minReadySeconds":3,"minReadySeconds":4}}'}
    - {type: json-patch, says: a field twice in a value, raw: '[{"op":"add","path":"/metadata/labels","value":{"app":"x","app":"y"}}]'}
    - {type: json-patch, says: an operation with a further member, raw: '[{"op":"replace","path":"/spec/minReadySeconds","value":5,"frob":1}]'}
    - {type: apply, says: a field twice, raw: '{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"x"},"spec":{"minReadySeconds":5,"minReadySeconds":6}}'}
    - {type: merge, says: a label that is unknown is none, raw: '{"metadata":{"labels":{"new":"l"}}}'}
    - {type: strategic, says: an unknown field of a container, raw: '{"spec":{"template":{"spec":{"containers":[{"name":"c","bogus":1}]}}}}'}
    - {type: merge, says: several, raw: '{"frob":1,"metadata":{"Labels":{}},"spec":{"minReadySeconds":7,"minReadySeconds":8,"updateStrategy":{"rollingUpdate":{"partition":1}}},"status":{"phase":"x"}}'}
    - {type: merge, says: what was there twice but null, raw: '{"spec":{"frob":null,"frob":null}}'}
  do: PATCH {daemonsets}/x?fieldManager=z&fieldValidation={mode}
  type: "{type}"
  raw: "{raw}"
