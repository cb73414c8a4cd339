shows: kubectl with CSR field selectors, waits for conditions, and dry-run deletion
rows: [client.kubectl, csr.signername, parameter.selectors]
report: 116
steps:
- files:
    c.yaml: {base: csr, set: {/spec/signerName: "example.com/{id}"}}
    generated.yaml: {base: csr, remove: [/metadata/name], set: {/metadata/generateName: c-}}
- name: "{args}"
  run: kubectl {args}
  for:
    args:
    - create -f c.yaml
    - get csr --field-selector spec.signerName=example.com/{id}
    - get csr --field-selector spec.signerName=example.com/{id},metadata.name=nope
    - get csr --field-selector spec.signerName!=example.com/{id},metadata.name={id}
    - get csr --field-selector spec.username=x
    - get csr {id} --field-selector spec.signerName=example.com/{id}
    - wait --for=condition=Denied csr/{id} --timeout=2s 2>&1 | grep -v reflector.go
    - certificate approve {id}
    - wait --for=condition=Approved csr/{id} --timeout=30s 2>&1 | grep -v reflector.go
    - wait --for=condition=Approved csr --field-selector spec.signerName=example.com/{id} --timeout=30s
    - delete csr {id} --dry-run=server
    - get csr {id} -o name
    - apply -f generated.yaml
    - delete csr --field-selector spec.signerName=example.com/{id}
    - get csr {id} -o name --ignore-not-found
