shows: every manifest is applied, and a second manager gets conflicts when it applies
rows: [daemonset.manifests, patch.apply, definition.fieldsv1]
steps:
- forFiles: manifests/*.yaml
  steps:
  - name: apply {stem}
    do: PATCH {daemonsets}/{stem}?fieldManager=kubectl&fieldValidation=Strict
    type: apply
    body: {base: "file:{file}"}
  - name: apply {stem} by another manager, another image
    do: PATCH {daemonsets}/{stem}?fieldManager=other
    type: apply
    body: {base: "file:{file}", set: {/spec/template/spec/containers/0/image: "registry.example.com/other:2", /spec/minReadySeconds: 7}}
