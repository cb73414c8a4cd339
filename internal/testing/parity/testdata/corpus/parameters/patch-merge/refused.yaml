shows: errors for a merge patch that is not an object or does not produce a DaemonSet
rows: [patch.merge]
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: the body is {says}
  for:
  - {says: no JSON, raw: x}
  - {says: nothing, raw: ""}
  - {says: "null", raw: "null"}
  - {says: an array, raw: "[]"}
  - {says: an array of patches, raw: '[{"metadata":{"labels":{"a":"b"}}}]'}
  - {says: a string, raw: '"x"'}
  - {says: a number, raw: "1"}
  - {says: two objects, raw: '{"metadata":{"labels":{"a":"b"}}}{"metadata":{"labels":{"c":"d"}}}'}
  - {says: YAML, raw: "metadata: [labels]"}
  - {says: a byte-order mark, raw: "\uFEFF{}"}
  - {says: a spec that is a word, raw: '{"spec":"x"}'}
  - {says: a number as a label, raw: '{"metadata":{"labels":{"a":1}}}'}
  - {says: true as a number, raw: '{"spec":{"minReadySeconds":true}}'}
  - {says: a number with an exponent, raw: '{"spec":{"minReadySeconds":1e1}}'}
  - {says: a number beyond int32, raw: '{"spec":{"minReadySeconds":99999999999}}'}
  - {says: a number beyond int64, raw: '{"spec":{"minReadySeconds":99999999999999999999}}'}
  - {says: a fraction, raw: '{"spec":{"minReadySeconds":1.5}}'}
  - {says: a fraction of zero, raw: '{"spec":{"minReadySeconds":2.0}}'}
  - {says: a list that is a map, raw: '{"spec":{"template":{"spec":{"containers":{"name":"c"}}}}}'}
  - {says: null in a list, raw: '{"spec":{"template":{"spec":{"containers":[null]}}}}'}
  - {says: null within an item of a list, raw: '{"spec":{"template":{"spec":{"containers":[{"name":"c","image":"i","args":null}]}}}}'}
  - {says: an unknown kind, raw: '{"kind":"Frob"}'}
  - {says: a kind of null, raw: '{"kind":null}'}
  - {says: another version, raw: '{"apiVersion":"apps/v1beta2"}'}
  - {says: the internal version, raw: '{"apiVersion":"apps/__internal"}'}
  - {says: no name, raw: '{"metadata":{"name":null}}'}
  - {says: no uid, raw: '{"metadata":{"uid":null}}'}
  - {says: no version of the object, raw: '{"metadata":{"resourceVersion":null}}'}
  - {says: another namespace, raw: '{"metadata":{"namespace":"zz"}}'}
  - {says: another creation time, raw: '{"metadata":{"creationTimestamp":"2020-01-01T00:00:00Z"}}'}
  - {says: a creation time that is a word, raw: '{"metadata":{"creationTimestamp":"x"}}'}
  - {says: a time of deletion, raw: '{"metadata":{"deletionTimestamp":"2020-01-01T00:00:00Z"}}'}
  - {says: a directive of the strategic merge patch, raw: '{"metadata":{"labels":{"$patch":"delete"}}}'}
  - {says: names in the wrong case, raw: '{"Metadata":{"labels":{"a":"b"}},"spec":{"MinReadySeconds":9}}'}
  do: PATCH {daemonsets}/x
  type: merge
  raw: "{raw}"
- name: of an object that isn't there, no JSON
  do: PATCH {daemonsets}/missing
  type: merge
  raw: x
