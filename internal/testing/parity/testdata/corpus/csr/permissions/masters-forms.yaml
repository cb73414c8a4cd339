shows: which subject organizations are rejected for the kube-apiserver-client signer
rows: [csr.permissions, csr.create]
steps:
- name: create, {says}
  for:
  - {says: the second organization, name: masters-second, request: "{b64:masters-second.csr.pem}"}
  - {says: in capitals, name: masters-capitals, request: "{b64:masters-capitals.csr.pem}"}
  - {says: with a blank behind, name: masters-blank, request: "{b64:masters-blank.csr.pem}"}
  - {says: as the common name, name: masters-cn, request: "{b64:masters-cn.csr.pem}"}
  - {says: as the unit, name: masters-ou, request: "{b64:masters-ou.csr.pem}"}
  - {says: no subject, name: no-subject, request: "{b64:no-subject.csr.pem}"}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}-{name}", /spec/signerName: kubernetes.io/kube-apiserver-client, /spec/request: "{request}"}}
- name: create for {signer}
  for: {signer: [kubernetes.io/kube-apiserver-clients, example.com/kube-apiserver-client]}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}-{case}", /spec/signerName: "{signer}", /spec/request: "{b64:masters.csr.pem}"}}
- name: a second mistake is told first
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}-both", /spec/signerName: kubernetes.io/kube-apiserver-client, /spec/request: "{b64:masters.csr.pem}", /spec/usages: [frob]}}
- name: a generated name
  do: POST {csrs}
  body: {base: csr, remove: [/metadata/name], set: {/metadata/generateName: "{id}-", /spec/signerName: kubernetes.io/kube-apiserver-client, /spec/request: "{b64:masters.csr.pem}"}}
- name: a name that is taken
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}-masters-cn", /spec/signerName: kubernetes.io/kube-apiserver-client, /spec/request: "{b64:masters.csr.pem}"}}
- name: bob is refused before
  as: bob
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}-bob", /spec/signerName: kubernetes.io/kube-apiserver-client, /spec/request: "{b64:masters.csr.pem}"}}
- name: a later change of the spec is not looked at
  do: PUT {csrs}/{id}-masters-cn
  body: {base: csr, set: {/metadata/name: "{id}-masters-cn", /metadata/labels/a: b, /spec/request: "{b64:masters.csr.pem}"}}
