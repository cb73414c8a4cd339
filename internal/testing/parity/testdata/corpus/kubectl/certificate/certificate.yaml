shows: kubectl certificate approve and deny
rows: [client.kubectl, csr.approval]
report: 109
steps:
- files:
    c.yaml: {base: csr, set: {/metadata/name: "{id}-c"}}
    d.yaml: {base: csr, set: {/metadata/name: "{id}-d"}}
    e.yaml: {base: csr, set: {/metadata/name: "{id}-e"}}
- name: there are three
  run: kubectl create -f c.yaml -f d.yaml -f e.yaml
- name: "{says}"
  run: kubectl certificate {args}
  for:
  - {says: approve, args: "approve {id}-c"}
  - {says: approve again, args: "approve {id}-c"}
  - {says: approve by force, args: "approve {id}-c --force"}
  - {says: deny what is approved, args: "deny {id}-c"}
  - {says: deny what is approved by force, args: "deny {id}-c --force"}
  - {says: deny, args: "deny {id}-d"}
  - {says: deny again, args: "deny {id}-d"}
  - {says: approve what is denied, args: "approve {id}-d"}
  - {says: approve what is denied by force, args: "approve {id}-d --force"}
  - {says: approve what there is not, args: approve nope}
  - {says: approve nothing, args: approve}
  - {says: approve a file, args: "approve -f e.yaml -o jsonpath={.status.conditions[*].type}"}
  - {says: deny several, args: "deny {id}-d {id}-e"}
- name: approving again doesn't write
  run: |
    before=$(kubectl get csr {id}-c -o jsonpath='{.metadata.resourceVersion}')
    kubectl certificate approve {id}-c
    [ $before = $(kubectl get csr {id}-c -o jsonpath='{.metadata.resourceVersion}') ] && echo the same
- name: a certificate is issued
  run: |
    kubectl patch csr {id}-c --subresource=status --type=merge -p '{"status":{"conditions":[{"type":"Approved","status":"True","reason":"KubectlApprove"},{"type":"Failed","status":"True","reason":"r"}]}}'
    kubectl get csr {id}-c {id}-d {id}-e
- name: what is there
  run: kubectl get csr {id}-c -o yaml --show-managed-fields
