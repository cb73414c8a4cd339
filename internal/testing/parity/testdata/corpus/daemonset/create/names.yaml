shows: a name is a DNS subdomain
rows: [daemonset.create, daemonset.spec, definition.meta]
steps:
- name: a name that is {says}
  for:
  - {says: one letter, name: a}
  - {says: a number in quotes, name: "1"}
  - {says: a word that YAML knows, name: "true"}
  - {says: full of dots, name: a.b.c}
  - {says: 253 characters long, name: "{repeat:253:a}"}
  - {says: 254 characters long, name: "{repeat:254:a}"}
  - {says: 64 characters long in one part, name: "{repeat:64:b}"}
  - {says: in capitals, name: ABC}
  - {says: with an underscore, name: a_b}
  - {says: begun by a hyphen, name: -a}
  - {says: ended by a hyphen, name: a-}
  - {says: with two dots in a row, name: a..b}
  - {says: one dot, name: .}
  - {says: two dots, name: ..}
  - {says: with a slash, name: a/b}
  - {says: with a per cent sign, name: a%b}
  - {says: with a space, name: a b}
  - {says: not ASCII, name: é}
  - {says: empty, name: ""}
  - {says: null, name: null}
  - {says: a number, name: 5}
  - {says: a list, name: [a]}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{name}"}}
