shows: values that are deeply nested or out of range for their type
rows: [content.in]
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: a JSON body with {says}
  for:
  - {says: 9000 arrays, raw: '{"frob":{repeat:9000:[}{repeat:9000:]}}'}
  - {says: 10001 arrays, raw: '{"frob":{repeat:10001:[}{repeat:10001:]}}'}
  - {says: 100000 arrays, raw: '{"frob":{repeat:100000:[}{repeat:100000:]}}'}
  - {says: 100000 arrays that don't end, raw: '{"frob":{repeat:100000:[}'}
  - {says: 9000 arrays in an annotation, raw: '{"metadata":{"annotations":{"a":{repeat:9000:[}{repeat:9000:]}}}}'}
  do: POST {daemonsets}
  raw: "{raw}"
- name: a YAML body with {says}
  for:
  - {says: 9000 arrays, raw: '{"frob": {repeat:9000:[}{repeat:9000:]}}'}
  - {says: 10001 arrays, raw: '{"frob": {repeat:10001:[}{repeat:10001:]}}'}
  - {says: aliases of aliases, raw: "a: &a [x,x,x,x,x,x,x,x,x,x]\nb: &b [*a,*a,*a,*a,*a,*a,*a,*a,*a,*a]\nc: &c [*b,*b,*b,*b,*b,*b,*b,*b,*b,*b]\nd: &d [*c,*c,*c,*c,*c,*c,*c,*c,*c,*c]\ne: &e [*d,*d,*d,*d,*d,*d,*d,*d,*d,*d]\nf: &f [*e,*e,*e,*e,*e,*e,*e,*e,*e,*e]\ng: [*f,*f,*f,*f,*f,*f,*f,*f,*f,*f]\n"}
  do: POST {daemonsets}
  type: yaml
  raw: "{raw}"
- name: a {type} patch with 10001 arrays
  for:
  - {type: merge, raw: '{"frob":{repeat:10001:[}{repeat:10001:]}}'}
  - {type: strategic, raw: '{"frob":{repeat:10001:[}{repeat:10001:]}}'}
  - {type: json-patch, raw: '[{"op":"add","path":"/frob","value":{repeat:10001:[}{repeat:10001:]}}]'}
  - {type: apply, raw: '{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"x"},"frob":{repeat:10001:[}{repeat:10001:]}}'}
  do: PATCH {daemonsets}/x?fieldManager=m
  type: "{type}"
  raw: "{raw}"
- name: a number that is {says}
  for:
  - {says: an int32 and one more, at: minReadySeconds, raw: 2147483648}
  - {says: beyond int64, at: minReadySeconds, raw: 9223372036854775808}
  - {says: beyond float64, at: minReadySeconds, raw: 1e400}
  - {says: a fraction, at: minReadySeconds, raw: 1.5}
  - {says: a whole number with a fraction, at: minReadySeconds, raw: 3.0}
  - {says: a whole number with an exponent, at: minReadySeconds, raw: 1e1}
  - {says: negative zero, at: minReadySeconds, raw: -0}
  - {says: with a zero before it, at: minReadySeconds, raw: "01"}
  - {says: with a plus, at: minReadySeconds, raw: "+1"}
  - {says: a text, at: minReadySeconds, raw: '"1"'}
  - {says: "true", at: minReadySeconds, raw: "true"}
  - {says: an array, at: minReadySeconds, raw: "[1]"}
  - {says: an empty object, at: minReadySeconds, raw: "{}"}
  - {says: a word that JSON has not, at: minReadySeconds, raw: "NaN"}
  - {says: a fraction for an int or a text, at: updateStrategy, raw: '{"rollingUpdate":{"maxUnavailable":1.5}}'}
  - {says: beyond int32 for an int or a text, at: updateStrategy, raw: '{"rollingUpdate":{"maxUnavailable":4294967297}}'}
  - {says: true for an int or a text, at: updateStrategy, raw: '{"rollingUpdate":{"maxUnavailable":true}}'}
  - {says: null for an int or a text, at: updateStrategy, raw: '{"rollingUpdate":{"maxUnavailable":null}}'}
  do: POST {daemonsets}?dryRun=All
  raw: '{"metadata":{"name":"y"},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"i"}]}},"{at}":{raw}}}'
