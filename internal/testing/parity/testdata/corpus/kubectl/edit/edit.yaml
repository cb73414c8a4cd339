shows: kubectl edit with an editor that changes the text
rows: [client.kubectl]
steps:
- files: {ds.yaml: {base: daemonset}, csr.yaml: {base: csr}}
- name: there is one
  run: kubectl apply -f ds.yaml; kubectl create -f csr.yaml
- name: "{says}"
  run: |
    export TMPDIR=$PWD KUBE_EDITOR="sed -i {change}"
    kubectl edit {args} 2>&1 | sed 's/kubectl-edit-[0-9]*/kubectl-edit/g'
    echo "exit code ${PIPESTATUS[0]}"
    grep -hE '^# (\*|daemonset|certif)' kubectl-edit-* 2>/dev/null; rm -f kubectl-edit-*
  for:
  - {says: nothing, change: s/none/none/, args: ds x}
  - {says: the image, change: "s/img:1/img:2/", args: ds x}
  - {says: a label of the selector, change: "'s/app: x/app: z/'", args: ds x}
  - {says: the name, change: "'s/name: x/name: z/'", args: ds x}
  - {says: what the server refuses, change: "'s/revisionHistoryLimit: 10/revisionHistoryLimit: -1/'", args: ds x}
  - {says: a field that there is none, change: "'s/revisionHistoryLimit: 10/replicas: 10/'", args: ds x}
  - {says: what is no YAML, change: "'s/^spec:$/spec: {/'", args: ds x}
  - {says: the image in JSON, change: "s/img:2/img:4/", args: ds x -o json}
  - {says: the status, change: "'s/numberReady: 0/numberReady: 2/'", args: ds x --subresource=status}
  - {says: the image among managed fields, change: "s/img:4/img:5/", args: ds x --show-managed-fields}
  - {says: the annotation on a request, change: "'s/^metadata:/metadata:\\n  annotations: {\"a\": b}/'", args: "csr {id}"}
  - {says: the usages of a request, change: "'s/client auth/server auth/'", args: "csr {id}"}
- name: edit what was applied last
  run: |
    export TMPDIR=$PWD KUBE_EDITOR="sed -i s/img:[0-9]/img:9/"
    kubectl apply edit-last-applied ds x
    kubectl apply view-last-applied ds x
- name: what is there
  run: kubectl get ds x -o yaml
