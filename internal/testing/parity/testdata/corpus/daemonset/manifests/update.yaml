shows: every manifest is updated without changes, and then with a different template
rows: [daemonset.manifests, daemonset.replace, daemonset.generation, daemonset.template.defaults, daemonset.template.rules, daemonset.template.warnings]
steps:
- forFiles: manifests/*.yaml
  steps:
  - name: create {stem}
    do: POST {daemonsets}
    body: {base: "file:{file}"}
  - name: replace {stem} by itself
    do: PUT {daemonsets}/{stem}
    body: {base: "file:{file}"}
  - name: replace {stem}, another template
    do: PUT {daemonsets}/{stem}?fieldManager=second-editor
    body: {base: "file:{file}", set: {/spec/template/spec/terminationGracePeriodSeconds: 17, /spec/template/metadata/annotations/example.com~1restarted: "1"}}
