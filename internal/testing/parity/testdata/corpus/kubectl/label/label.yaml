shows: kubectl label and annotate
rows: [client.kubectl]
steps:
- files: {ds.yaml: {base: daemonset}, csr.yaml: {base: csr}, y.yaml: {base: daemonset, set: {/metadata/name: y}}}
- name: there are some
  run: kubectl create -f ds.yaml -f y.yaml -f csr.yaml
- name: "{args}"
  run: kubectl {args}
  for:
    args:
    - label ds x a=1
    - label ds x a=2
    - label ds x a=2 --overwrite
    - label ds x a=2 --overwrite -o jsonpath='{.metadata.labels}'
    - label ds x b=1 c=2 app-
    - label ds x none-
    - label ds x --list | sort
    - label ds --all all=1
    - label ds -l all=1 some=1
    - label ds -l all=2 some=1
    - label ds x 'wrong key=1'
    - label ds x wrong='a b'
    - label ds x d=1 --dry-run=server
    - label ds x d=1 --dry-run=client -o name
    - label ds x d=1 --resource-version=1
    - label ds nope d=1
    - label -f ds.yaml f=1
    - label csr {id} a=1
    - label ns {ns} a=1
    - label ns {ns} kubernetes.io/metadata.name=other --overwrite
    - annotate ds x a=1
    - annotate ds x a=2
    - annotate ds x a=2 --overwrite
    - annotate ds x a=2 --overwrite -o name
    - annotate ds x a-
    - annotate ds x --list | sort
    - annotate ds --all note='some text'
    - annotate ds x 'wrong key=1'
    - annotate ds x deprecated.daemonset.template.generation=7 --overwrite
    - annotate csr {id} a=1 --field-manager=me
    - annotate ds nope a=1
- name: what is there
  run: |
    kubectl get ds x -o yaml
    kubectl get ds x --show-managed-fields -o jsonpath='{range .metadata.managedFields[*]}{.manager} {.operation} {.subresource} {.fieldsV1}{"\n"}{end}' | sort
- name: the request
  run: kubectl get csr {id} -o yaml --show-managed-fields
