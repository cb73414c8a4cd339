shows: kubectl rollout with ControllerRevisions like those that the controller writes
rows: [client.kubectl, controllerrevision]
steps:
- name: a set
  do: POST {daemonsets}
  body: {base: daemonset}
  save: {uid: /metadata/uid}
- name: its revision {n}
  for: [{n: 1}, {n: 2}, {n: 3}]
  do: POST {revisions}
  only: [/metadata/name, /data]
  body:
    base: controllerrevision
    set:
      /metadata/name: "x-{n}"
      /metadata/annotations: {kubernetes.io/change-cause: "cause {n}"}
      /metadata/ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: x, uid: "{uid}", controller: true, blockOwnerDeletion: true}]
      /revision: "{n}"
      /data: {spec: {template: {$patch: replace, metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: "old:{n}"}]}}}}
- name: a revision of nobody
  do: POST {revisions}
  body: {base: controllerrevision, set: {/metadata/name: loose, /revision: 9}}
- name: "{says}"
  run: kubectl rollout {args}
  for:
  - {says: history, args: history ds/x}
  - {says: history of one revision, args: history ds/x --revision=2}
  - {says: history in YAML, args: history ds/x --revision=1 -o yaml}
  - {says: history of a revision that there is none, args: history ds/x --revision=7}
  - {says: undo in a dry run of the server, args: undo ds/x --to-revision=1 --dry-run=server}
  - {says: undo in a dry run of the client, args: undo ds/x --to-revision=1 --dry-run=client}
  - {says: undo to a revision, args: undo ds/x --to-revision=2}
  - {says: undo to where it is, args: undo ds/x --to-revision=2}
  - {says: undo, args: undo ds/x}
  - {says: undo to a revision that there is none, args: undo ds/x --to-revision=7}
  - {says: undo to the revision of nobody, args: undo ds/x --to-revision=9}
  - {says: undo to a negative revision, args: undo ds/x --to-revision=-1}
- name: the revisions
  run: kubectl get controllerrevisions --sort-by=.revision
- name: what is there
  run: |
    kubectl get ds x -o yaml
    kubectl get ds x --show-managed-fields -o jsonpath='{range .metadata.managedFields[*]}{.manager} {.operation} {.subresource} {.fieldsV1}{"\n"}{end}' | sort
