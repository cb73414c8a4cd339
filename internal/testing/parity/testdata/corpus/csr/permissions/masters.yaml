shows: CSRs for system:masters are rejected for the kube-apiserver-client signer
rows: [csr.permissions, csr.create]
steps:
- name: create, {file} for {signer}
  for:
    of:
    - {file: masters, value: "{b64:masters.csr.pem}"}
    - {file: robot, value: "{b64:robot.csr.pem}"}
    - {file: node, value: "{b64:node.csr.pem}"}
    signer: [kubernetes.io/kube-apiserver-client, kubernetes.io/kube-apiserver-client-kubelet, kubernetes.io/kubelet-serving, example.com/robot]
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}{case}", /spec/signerName: "{signer}", /spec/request: "{value}"}}
- name: create for the API server's signer, {says}
  for:
  - {says: a dry run, query: "?dryRun=All", value: "{b64:masters.csr.pem}"}
  - {says: a request that is none, query: "", value: YQ==}
  - {says: no request, query: "", value: ""}
  do: POST {csrs}{query}
  body: {base: csr, set: {/metadata/name: "{id}n{case}", /spec/signerName: kubernetes.io/kube-apiserver-client, /spec/request: "{value}"}}
- name: apply creates for the API server's signer
  do: PATCH {csrs}/{id}applied?fieldManager=m
  type: apply
  body: {base: csr, set: {/metadata/name: "{id}applied", /spec/signerName: kubernetes.io/kube-apiserver-client, /spec/request: "{b64:masters.csr.pem}"}}
