shows: kubectl server-side apply
rows: [client.kubectl]
steps:
- files:
    one.yaml: {base: daemonset, set: {/spec/template/spec/containers/0/env: [{name: A, value: "1"}]}}
    two.yaml: {base: daemonset, set: {/spec/template/spec/containers/0/image: "img:2"}}
    patch.yaml: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x, labels: {more: "1"}}}
    empty.yaml: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: new}}
    typo.yaml: {base: daemonset, set: {/spec/replicas: 1}}
    twice.yaml: {base: daemonset, set: {/spec/template/spec/containers/0/env: [{name: A, value: "1"}, {name: A, value: "2"}]}}
    status.yaml: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, status: {numberReady: 1, currentNumberScheduled: 1, desiredNumberScheduled: 1, numberMisscheduled: 0}}
    managed.yaml: {base: daemonset, set: {/metadata/managedFields: [{manager: x, operation: Apply, apiVersion: apps/v1}]}}
- name: "{says}"
  run: kubectl apply --server-side {args}
  for:
  - {says: in a dry run, args: -f one.yaml --dry-run=server -o yaml}
  - {says: created, args: -f one.yaml}
  - {says: again, args: -f one.yaml}
  - {says: by another, args: -f two.yaml --field-manager=other}
  - {says: by another with force, args: -f two.yaml --field-manager=other --force-conflicts}
  - {says: the first one again, args: -f one.yaml}
  - {says: the first one gives up, args: "-f two.yaml -o jsonpath={.spec.template.spec.containers}"}
  - {says: a label, args: -f patch.yaml --field-manager=labels}
  - {says: not enough for a new one, args: -f empty.yaml}
  - {says: a field that there is none, args: -f typo.yaml}
  - {says: a field that there is none unnoticed, args: -f typo.yaml --validate=false}
  - {says: a name twice in a list, args: -f twice.yaml}
  - {says: the status, args: "-f status.yaml --subresource=status --field-manager=controller -o jsonpath={.status}"}
  - {says: with managed fields, args: -f managed.yaml}
  - {says: with a dry run of the client, args: -f one.yaml --dry-run=client}
- name: who owns what
  run: |
    kubectl get ds x -o yaml
    kubectl get ds x --show-managed-fields -o jsonpath='{range .metadata.managedFields[*]}{.manager} {.operation} {.subresource} {.fieldsV1}{"\n"}{end}' | sort
