shows: kubectl creates and prints Leases
rows: [lease.columns, lease.create, client.kubectl]
steps:
- files:
    lease.yaml: {base: lease}
    other.yaml: {base: lease, set: {/spec/holderIdentity: bob}}
- name: kubectl {args}
  run: kubectl {args}
  for:
    args:
    - create -f lease.yaml
    - get leases
    - get lease l -o wide
    - get lease l -o name
    - get leases.coordination.k8s.io --no-headers
    - "describe lease l | grep -v -e 'Resource Version' -e UID -e 'Creation Timestamp'"
    - replace -f other.yaml
    - apply --server-side -f other.yaml
    - apply --server-side --force-conflicts -f other.yaml
    - get lease l -o jsonpath={.spec.holderIdentity}
    - explain lease.spec.holderIdentity
    - delete lease l
    - "get leases 2>&1"
