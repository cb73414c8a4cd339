shows: a strategic merge patch of every manifest merges a list by key
rows: [daemonset.manifests, patch.strategic]
steps:
- forFiles: manifests/*.yaml
  steps:
  - name: create {stem}
    do: POST {daemonsets}
    body: {base: "file:{file}"}
  - name: patch {stem}
    do: PATCH {daemonsets}/{stem}?fieldManager=patcher
    type: strategic
    body:
      spec:
        template:
          spec:
            volumes: [{name: added, emptyDir: {}}]
            tolerations: [{key: added, operator: Exists}]
            containers: [{name: added, image: "registry.example.com/added:1", volumeMounts: [{name: added, mountPath: /added}]}]
