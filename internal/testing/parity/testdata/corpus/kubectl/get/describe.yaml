shows: kubectl describe
rows: [client.kubectl]
steps:
- files: {csr.yaml: {base: csr, set: {/metadata/annotations: {a: b}, /spec/expirationSeconds: 7200}}, revision.yaml: {base: controllerrevision}}
- name: there are some
  run: kubectl create -f csr.yaml -f revision.yaml
- name: describe {args}
  run: kubectl describe {args} --show-events=false | sed 's/\(Resource Version:\).*/\1/; /^CreationTimestamp/d'
  for:
    args:
    - csr {id}
    - controllerrevision x
    - controllerrevisions
    - controllerrevision nope
    - csr nope
- name: describe one that was denied
  run: |
    kubectl certificate deny {id}
    kubectl describe csr {id} --show-events=false | grep -v ^CreationTimestamp
