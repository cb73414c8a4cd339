shows: kubectl create for the other kinds
rows: [client.kubectl]
steps:
- files:
    csr.yaml: {base: csr, set: {/spec/expirationSeconds: 3600}}
    short.yaml: {base: csr, set: {/metadata/name: "{id}-short", /spec/expirationSeconds: 60}}
    revision.yaml: {base: controllerrevision}
    changed.yaml: {base: controllerrevision, set: {/data/spec/template/spec/containers/0/image: "img:2"}}
    all.yaml: {apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: Namespace, metadata: {name: "{id}-list"}}]}
- name: "{says}"
  run: kubectl {args}
  for:
  - {says: create a request, args: create -f csr.yaml}
  - {says: create a request again, args: create -f csr.yaml}
  - {says: create a request that is refused, args: create -f short.yaml}
  - {says: create a revision, args: create -f revision.yaml}
  - {says: replace a revision with other data, args: replace -f changed.yaml}
  - {says: apply a revision, args: apply -f revision.yaml}
  - {says: apply a revision with other data, args: "apply -f changed.yaml 2>&1 | sed 's/^{.*/{...}/'"}
  - {says: apply a revision with other data by the server, args: apply --server-side --force-conflicts -f changed.yaml}
  - {says: create a namespace, args: "create namespace {id}-a"}
  - {says: create a namespace again, args: "create ns {id}-a"}
  - {says: create a namespace with a wrong name, args: "create ns {id}_A"}
  - {says: create a namespace in a dry run, args: "create ns {id}-b --dry-run=server -o yaml"}
  - {says: create a namespace by the client's dry run, args: "create ns {id}-b --dry-run=client -o yaml"}
  - {says: create a list, args: create -f all.yaml}
  - {says: get the namespaces, args: "get ns {id}-a {id}-list {id}-b"}
  - {says: show a namespace, args: "get ns {id}-a -o yaml"}
  - {says: show the revision, args: get controllerrevisions}
  - {says: show the request, args: "get csr {id}"}
  - {says: show the request wide, args: "get csr {id} -o wide"}
  - {says: delete a namespace, args: "delete ns {id}-a --wait=false"}
  - {says: see it go, args: "get ns {id}-a"}
  - {says: delete it again, args: "delete ns {id}-a --wait=false"}
  - {says: create in it, args: "create -f revision.yaml -n {id}-a"}
  - {says: delete the request, args: "delete csr {id}"}
  - {says: delete the request again, args: "delete csr {id}"}
  - {says: delete the request if there, args: "delete csr {id} --ignore-not-found"}
