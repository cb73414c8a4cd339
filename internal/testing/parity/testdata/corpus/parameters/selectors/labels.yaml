shows: valid and malformed label selectors
rows: [parameter.selectors]
steps:
- name: create {name}
  for:
  - {name: a, labels: {tier: front, n: "1", example.com/x: "y"}}
  - {name: b, labels: {tier: back, n: "10"}}
  - {name: c, labels: {n: "5", tier: ""}}
  - {name: d, labels: {n: abc}}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{name}", /metadata/labels: "{labels}"}}
- name: labels {says}
  for:
  - {says: with a prefix, s: example.com/x=y}
  - {says: with two slashes, s: a/b/c=d}
  - {says: with an empty prefix, s: /b=c}
  - {says: greater, s: n>1}
  - {says: less, s: n<1}
  - {says: greater than a word, s: n>abc}
  - {says: greater and less, s: "n>0,n<5"}
  - {says: greater below zero, s: n>-5}
  - {says: in an empty set, s: tier in ()}
  - {says: in a set of nothing, s: "tier in (,)"}
  - {says: in a set with spaces, s: "tier in ( front , back )"}
  - {says: in a set without its end, s: "tier in (front"}
  - {says: notin without a space, s: "tier notin(front)"}
  - {says: nothing equal, s: tier=}
  - {says: not equal to nothing, s: tier!=}
  - {says: of not there with a value, s: "!tier=front"}
  - {says: with two commas, s: "tier,,n"}
  - {says: with a comma at the end, s: "tier,"}
  - {says: with a comma at the beginning, s: ",tier"}
  - {says: that contradict, s: "tier=front,tier=back"}
  - {says: twice the same, s: "tier=front,tier=front"}
  - {says: with three signs, s: tier===front}
  - {says: with a space in the value, s: tier=a b}
  - {says: with a key of 64 characters, s: "{repeat:64:k}=v"}
  - {says: with a value of 64 characters, s: "k={repeat:64:v}"}
  - {says: with a key that is a word of the language, s: "in in (in)"}
  - {says: with a value that is a word of the language, s: tier=notin}
  - {says: with a value in Korean, s: tier=앞}
  - {says: of spaces, s: "  "}
  - {says: with three wrong values, s: "a=-,b=-,c=-"}
  do: GET {daemonsets}
  query: {labelSelector: "{s}"}
  accept: partial-list
- name: two selectors
  do: GET {daemonsets}?labelSelector=tier%3Dfront&labelSelector=tier%3Dback
  accept: partial-list
- name: "{what} with a selector that can't be read"
  for:
  - {what: DaemonSets of all, path: "{all-daemonsets}?"}
  - {what: CSRs, path: "{csrs}?"}
  - {what: revisions, path: "{revisions}?"}
  - {what: a watch, path: "{daemonsets}?watch=1&timeoutSeconds=1&"}
  do: GET {path}labelSelector=a%20b%20c
- name: what can't be read, as bob
  as: bob
  do: GET {daemonsets}?labelSelector=a%20b%20c
- name: delete with a selector that can't be read
  do: DELETE {daemonsets}?labelSelector=a%20b%20c
- name: delete CSRs with a selector that can't be read
  do: DELETE {csrs}?labelSelector=a%20b%20c
- name: delete what is in front
  do: DELETE {daemonsets}?labelSelector=tier%3Dfront
  accept: json
- name: what is left
  do: GET {daemonsets}
  accept: partial-list
