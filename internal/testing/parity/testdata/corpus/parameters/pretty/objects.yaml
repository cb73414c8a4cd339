shows: responses are indented if pretty is set, or if the client is a browser, curl or wget
rows: [parameter.pretty]
steps:
- name: create a DaemonSet to look at
  do: POST {daemonsets}
  body: {base: daemonset}
- name: create a CSR to look at
  do: POST {csrs}
  body: {base: csr}
- name: read a {kind}, pretty {says}
  for:
    what:
    - {kind: DaemonSet, path: "{daemonsets}/x"}
    - {kind: CSR, path: "{csrs}/{id}"}
    how:
    - {says: "true", query: pretty=true}
    - {says: "false", query: pretty=false}
    - {says: "1", query: pretty=1}
    - {says: "0", query: pretty=0}
    - {says: empty, query: pretty=}
    - {says: a bare word, query: pretty}
    - {says: a word that is no boolean, query: pretty=yes}
    - {says: in capitals, query: pretty=TRUE}
    - {says: twice, query: pretty=false&pretty=true}
    - {says: in another case, query: Pretty=true}
  do: GET {path}?{query}
- name: read by {agent}, {says}
  for:
    agent: [curl/8.5.0, Wget/1.21, Mozilla/5.0 (X11), Opera/9.80, kubectl/v1.37.2 (linux/amd64), mozilla/5.0, my curl/8.5.0]
    how:
    - {says: nothing said, query: ""}
    - {says: not pretty, query: pretty=false}
  headers: {User-Agent: "{agent}"}
  do: GET {daemonsets}/x?{query}
- name: read by nobody who tells
  headers: {User-Agent: ""}
  do: GET {daemonsets}/x
- name: indented as {as}
  for: {as: [yaml, protobuf, table, partial, "application/json;pretty=1", "application/json;pretty=true", "application/json;pretty=0", "application/yaml;pretty=1", "*/*"]}
  do: GET {daemonsets}/x?pretty=true
  accept: "{as}"
- name: not indented, but the type asks for it
  do: GET {daemonsets}/x?pretty=false
  accept: application/json;pretty=1
