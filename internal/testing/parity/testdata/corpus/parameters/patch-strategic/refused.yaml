shows: error messages for invalid strategic merge patches
rows: [patch.strategic]
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: the body is {says}
  for:
  - {says: "null", raw: "null"}
  - {says: no JSON, raw: x}
  - {says: nothing, raw: ""}
  - {says: an array, raw: "[]"}
  - {says: a string, raw: '"x"'}
  - {says: a word for a number, raw: '{"spec":{"minReadySeconds":"x"}}'}
  - {says: a number as a label, raw: '{"metadata":{"labels":{"a":1}}}'}
  - {says: a fraction for a number, raw: '{"spec":{"minReadySeconds":1.5}}'}
  - {says: a number beyond int32, raw: '{"spec":{"minReadySeconds":2147483648}}'}
  - {says: a number beyond int64, raw: '{"spec":{"minReadySeconds":99999999999999999999}}'}
  - {says: a spec that is a word, raw: '{"spec":"x"}'}
  - {says: containers that are a map, raw: '{"spec":{"template":{"spec":{"containers":{"name":"c"}}}}}'}
  - {says: another kind, raw: '{"kind":"Frob"}'}
  - {says: another version, raw: '{"apiVersion":"v9"}'}
  - {says: another name, raw: '{"metadata":{"name":"zz"}}'}
  - {says: another uid, raw: '{"metadata":{"uid":"zz"}}'}
  - {says: no metadata, raw: '{"metadata":null}'}
  - {says: an old version of the object, raw: '{"metadata":{"resourceVersion":"1"}}'}
  - {says: a quantity that is none, raw: '{"spec":{"template":{"spec":{"containers":[{"name":"c","resources":{"limits":{"cpu":"x"}}}]}}}}'}
  - {says: a quantity that is a number, raw: '{"spec":{"template":{"spec":{"containers":[{"name":"c","resources":{"limits":{"cpu":0.5}}}]}}}}'}
  - {says: a percentage, raw: '{"spec":{"updateStrategy":{"rollingUpdate":{"maxUnavailable":"30%"}}}}'}
  - {says: a true percentage, raw: '{"spec":{"updateStrategy":{"rollingUpdate":{"maxUnavailable":true}}}}'}
  do: PATCH {daemonsets}/x
  type: strategic
  raw: "{raw}"
