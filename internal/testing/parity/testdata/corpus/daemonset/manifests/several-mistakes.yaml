shows: manifests with several errors, which apply reports in any order
rows: [daemonset.manifests, daemonset.create, parameter.fieldvalidation]
steps:
- forFiles: manifests/several-mistakes/*.yaml
  steps:
  - name: create {stem}
    do: POST {daemonsets}
    body: {base: "file:{file}"}
  - name: create {stem}, mistakes ignored
    do: POST {daemonsets}?fieldValidation=Ignore
    body: {base: "file:{file}"}
  - name: create {stem} strictly
    do: POST {daemonsets}?fieldValidation=Strict
    body: {base: "file:{file}"}
  - name: replace {stem}
    do: PUT {daemonsets}/{stem}
    body: {base: "file:{file}"}
