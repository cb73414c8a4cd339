shows: kubectl apply --prune removes client-side applied objects, but not server-side applied ones
rows: [client.kubectl]
report: 112
steps:
- files:
    dir/a.yaml: {base: daemonset, set: {/metadata/name: a, /metadata/labels: {set: "1"}}}
    dir/b.yaml: {base: daemonset, set: {/metadata/name: b, /metadata/labels: {set: "1"}}}
    other.yaml: {base: daemonset, set: {/metadata/name: other, /metadata/labels: {set: "2"}}}
- name: "{says}"
  run: |
    {command}
  for:
  - {says: apply both, command: kubectl apply -f dir -l set=1}
  - {says: apply another, command: kubectl apply -f other.yaml}
  - {says: prune in a dry run of the server, command: "mv dir/b.yaml . && kubectl apply -f dir --prune -l set=1 --prune-allowlist=apps/v1/DaemonSet --dry-run=server"}
  - {says: prune in a dry run of the client, command: kubectl apply -f dir --prune -l set=1 --prune-allowlist=apps/v1/DaemonSet --dry-run=client}
  - {says: both are there, command: kubectl get ds -o name}
  - {says: prune, command: kubectl apply -f dir --prune -l set=1 --prune-allowlist=apps/v1/DaemonSet}
  - {says: one of them is there, command: kubectl get ds -o name}
  - {says: the server applies it, command: kubectl apply --server-side -f b.yaml}
  - {says: prune again, command: kubectl apply -f dir --prune -l set=1 --prune-allowlist=apps/v1/DaemonSet}
  - {says: what the server applied is there, command: kubectl get ds -o name}
  - {says: prune all, command: kubectl apply -f dir --prune --all --prune-allowlist=apps/v1/DaemonSet}
  - {says: the other is gone, command: kubectl get ds -o name}
  - {says: prune with no choice, command: kubectl apply -f dir --prune --prune-allowlist=apps/v1/DaemonSet}
