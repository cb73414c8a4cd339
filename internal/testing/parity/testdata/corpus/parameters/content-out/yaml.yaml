shows: YAML responses for objects, lists, errors and values that need quoting
rows: [content.out]
steps:
- name: create
  do: POST {daemonsets}
  accept: yaml
  body: {base: daemonset, set: {/metadata/annotations: {yes: "yes", n: "5", f: "1e3", d: "2020-01-01", e: "", nil: "null", t: "~", lines: "a\nb\n", spaces: " a ", colon: "a: b", hash: "a #b", uni: "é☃😀", ctl: "\u0001\t", long: "{repeat:90:word }", html: "<a>&", oct: "010", bom: "\uFEFF"}}}
- name: read {at}
  for: {at: ["{daemonsets}/x", "{daemonsets}", "{daemonsets}/missing", "{daemonsets}?limit=x"]}
  do: GET {at}
  accept: yaml
- name: as {accept}
  for: {accept: ["application/yaml;as=Table;g=meta.k8s.io;v=v1", "application/yaml;as=PartialObjectMetadata;g=meta.k8s.io;v=v1"]}
  do: GET {daemonsets}/x
  accept: "{accept}"
- name: a watch in YAML
  do: GET {daemonsets}?watch=true&timeoutSeconds=1
  accept: yaml
- name: an invalid one
  do: PUT {daemonsets}/x
  type: yaml
  accept: yaml
  body: {base: daemonset, set: {/spec/minReadySeconds: -1}}
- name: pretty YAML
  do: GET {daemonsets}/x?pretty=true
  accept: yaml
- name: deletion
  do: DELETE {daemonsets}/x
  accept: yaml
