shows: continue tokens that this server did not issue
rows: [parameter.limit]
steps:
- name: create {name}
  for: {name: [a, b, c]}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{name}"}}
- name: a token, {says}
  for:
  - {says: no base64, token: "!!!"}
  - {says: base64 of a word, token: "ZnJvYg"}
  - {says: with padding, token: "eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6LTEsInN0YXJ0IjoiYSJ9=="}
  - {says: an empty object, token: "e30"}
  - {says: another version, token: "eyJ2IjoibWV0YS5rOHMuaW8vdjIiLCJydiI6LTEsInN0YXJ0IjoiYSJ9"}
  - {says: no version of the store, token: "eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJzdGFydCI6ImEifQ"}
  - {says: version 0, token: "eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6MCwic3RhcnQiOiJhIn0"}
  - {says: a version below zero, token: "eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6LTIsInN0YXJ0IjoiYSJ9"}
  - {says: no start, token: "eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6LTEsInN0YXJ0IjoiIn0"}
  - {says: a start outside, token: "eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6LTEsInN0YXJ0IjoiLi4vLi4vc2VjcmV0cy8ifQ"}
  - {says: a start with a slash, token: "eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6LTEsInN0YXJ0IjoiL2IifQ"}
  - {says: a start between, token: "eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6LTEsInN0YXJ0IjoiYmIifQ"}
  - {says: a start behind all, token: "eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6LTEsInN0YXJ0IjoienoifQ"}
  - {says: a version that is a text, token: "eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6IjEiLCJzdGFydCI6ImEifQ"}
  - {says: a version that is to come, token: "eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6OTk5OTk5OTksInN0YXJ0IjoiYSJ9"}
  - {says: an unknown field, token: "eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6LTEsInN0YXJ0IjoiYiIsImZyb2IiOjF9"}
  do: GET {daemonsets}?limit=1
  query: {continue: "{token}"}
  accept: partial-list
- name: a token for CSRs, {says}
  for:
  - {says: no base64, token: "!!!"}
  - {says: base64 of a word, token: "ZnJvYg"}
  - {says: another version, token: "eyJ2IjoibWV0YS5rOHMuaW8vdjIiLCJydiI6LTEsInN0YXJ0IjoiYSJ9"}
  - {says: version 0, token: "eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6MCwic3RhcnQiOiJhIn0"}
  - {says: a start outside, token: "eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6LTEsInN0YXJ0IjoiLi4vLi4vc2VjcmV0cy8ifQ"}
  do: GET {csrs}?labelSelector=id%3D{id}
  query: {continue: "{token}"}
- name: a token for all namespaces, {says}
  for:
  - {says: of one, token: "eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6LTEsInN0YXJ0Ijoienp6L2EifQ"}
  - {says: outside, token: "eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6LTEsInN0YXJ0IjoiLi4veCJ9"}
  do: GET {all-daemonsets}?labelSelector=none
  query: {continue: "{token}"}
- name: a token for a deletion, no base64
  do: DELETE {daemonsets}?continue=!!!
- name: an empty token
  do: GET {daemonsets}?limit=2&continue=
  accept: partial-list
- name: a token that was made, and a version
  do: GET {daemonsets}?resourceVersion=1&limit=1
  query: {continue: eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6LTEsInN0YXJ0IjoiYiJ9}
- name: nothing was deleted
  do: GET {daemonsets}
  accept: partial-list
