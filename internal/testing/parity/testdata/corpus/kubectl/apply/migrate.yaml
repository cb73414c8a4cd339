shows: the first server-side apply takes ownership of client-side applied fields
rows: [client.kubectl, patch.apply]
report: 113
steps:
- files:
    one.yaml: {base: daemonset}
    two.yaml: {base: daemonset, set: {/spec/template/spec/containers/0/image: "img:2"}}
- name: "{says}"
  run: |
    kubectl {args} && kubectl get ds x -o yaml
    kubectl get ds x --show-managed-fields -o jsonpath='{range .metadata.managedFields[*]}{.manager} {.operation} {.subresource} {.fieldsV1}{"\n"}{end}' | sort
  for:
  - {says: create, args: create -f one.yaml}
  - {says: apply by the client, args: apply -f one.yaml}
  - {says: apply another image by the server, args: apply --server-side -f two.yaml}
  - {says: apply again with force, args: apply --server-side --force-conflicts -f two.yaml}
  - {says: the client applies again, args: apply -f one.yaml}
  - {says: the server applies again, args: apply --server-side -f two.yaml}
