shows: kubectl wait
rows: [client.kubectl]
steps:
- files: {ds.yaml: {base: daemonset}, csr.yaml: {base: csr}}
- name: there are two
  run: kubectl create -f ds.yaml -f csr.yaml
- name: wait {says}
  run: |
    kubectl wait {args} --timeout={time}s 2>&1 | grep -v reflector.go
    exit ${PIPESTATUS[0]}
  for:
  - {says: for a value that is there, args: "ds/x --for=jsonpath={.spec.revisionHistoryLimit}=10", time: 30}
  - {says: for a value that is not, args: "ds/x --for=jsonpath={.spec.revisionHistoryLimit}=11", time: 2}
  - {says: for a field that is there, args: "ds/x --for=jsonpath='{.metadata.uid}'", time: 30}
  - {says: for a creation, args: "ds/x --for=create", time: 30}
  - {says: for a creation that never comes, args: "ds/y --for=create", time: 2}
  - {says: for a condition that no set has, args: "ds/x --for=condition=Ready", time: 2}
  - {says: for a deletion, args: "ds/y --for=delete", time: 30}
  - {says: for a deletion that never comes, args: "ds/x --for=delete", time: 2}
  - {says: for what there is not, args: "ds/y --for=condition=Ready", time: 30}
  - {says: for all with a label, args: "ds -l app=x --for=jsonpath={.kind}=DaemonSet", time: 30}
  - {says: for all with a label that none has, args: "ds -l app=none --for=delete", time: 30}
  - {says: for a request that nobody approved, args: "csr/{id} --for=condition=Approved", time: 2}
- name: what happens while it waits
  run: |
    kubectl wait csr/{id} --for=condition=Approved --timeout=30s >/dev/null & a=$!
    kubectl wait ds/x --for=delete --timeout=30s >/dev/null 2>&1 & b=$!
    sleep 0.4
    kubectl certificate approve {id} >/dev/null
    wait $a; echo "approved: $?"
    kubectl delete ds x >/dev/null
    wait $b; echo "deleted: $?"
- name: the condition with a value
  run: |
    kubectl wait csr/{id} --for=condition=Approved=true --timeout=30s
    kubectl wait csr/{id} --for=condition=Approved=False --timeout=2s 2>&1 | grep -v reflector.go
