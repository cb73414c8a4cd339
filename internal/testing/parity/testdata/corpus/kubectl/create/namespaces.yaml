shows: kubectl with namespaces
rows: [client.kubectl, namespace.create, namespace.columns]
steps:
- name: "{args}"
  for:
    args:
    - create namespace {id}-a
    - create ns {id}-a
    - create ns Bad_Name
    - create ns {id}-b --dry-run=server -o yaml
    - get ns {id}-a
    - get ns {id}-a --no-headers
    - get ns {id}-a -o wide --show-labels
    - get ns/{id}-a -o yaml
    - label ns {id}-a a=b
    - label ns {id}-a kubernetes.io/metadata.name-
    - annotate ns {id}-a a=b
    - delete ns {id}-a --wait=false
    - delete ns default --wait=false
    - get namespaces {id}-a
  run: kubectl {args}
