shows: permissions to approve, sign and request, by signer name or signer domain
rows: [authorization.signers]
steps:
- name: "a role that may {says}"
  for:
  - {says: write approvals and approve for a signer, role: approves, rules: [{apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests/approval], verbs: [update, patch]}, {apiGroups: [certificates.k8s.io], resources: [signers], resourceNames: [example.com/robot], verbs: [approve]}]}
  - {says: write approvals and approve for a domain, role: domain, rules: [{apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests/approval], verbs: [update, patch]}, {apiGroups: [certificates.k8s.io], resources: [signers], resourceNames: [example.com/*], verbs: [approve]}]}
  - {says: write approvals alone, role: writes, rules: [{apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests/approval, certificatesigningrequests/status, certificatesigningrequests], verbs: [create, get, update, patch]}]}
  - {says: write status and sign, role: signs, rules: [{apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests/status], verbs: [update, patch]}, {apiGroups: [certificates.k8s.io], resources: [signers], resourceNames: [example.com/robot], verbs: [sign]}]}
  do: POST /apis/rbac.authorization.k8s.io/v1/clusterroles
  body: {metadata: {name: "{role}-{id}"}, rules: "{rules}"}
- name: "for the user {role}"
  for: {role: [approves, domain, writes, signs]}
  do: POST /apis/rbac.authorization.k8s.io/v1/clusterrolebindings
  body: {metadata: {name: "{role}-{id}"}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "{role}-{id}"}, subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "{role}-{id}"}]}
- do: POST /apis/authorization.k8s.io/v1/selfsubjectrulesreviews
  for: {who: [approves, domain, writes, signs]}
  as: "{who}-{id}"
  body: {spec: {namespace: "{ns}"}}
  until: {code: 201, contains: certificatesigningrequests/}
- name: a request for {signer}
  for:
  - {signer: example.com/robot, csr: robot}
  - {signer: example.com/other, csr: other}
  - {signer: elsewhere.com/robot, csr: elsewhere}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{csr}-{id}", /spec/signerName: "{signer}"}}
- name: "{who} approves {csr}"
  for: {who: [writes, approves, domain, signs], csr: [elsewhere, other, robot]}
  as: "{who}-{id}"
  type: merge
  do: PATCH {csrs}/{csr}-{id}/approval
  body: {status: {conditions: [{type: Approved, status: "True", reason: "{who}", message: yes}]}}
- name: "{who} denies what is approved"
  for: {who: [approves]}
  as: "{who}-{id}"
  type: merge
  do: PATCH {csrs}/robot-{id}/approval
  body: {status: {conditions: [{type: Approved, status: "True", reason: a, message: yes}, {type: Denied, status: "True", reason: b, message: no}]}}
- name: "{who} signs {csr}"
  for: {who: [writes, approves, signs], csr: [other, robot]}
  as: "{who}-{id}"
  type: merge
  do: PATCH {csrs}/{csr}-{id}/status
  body: {status: {certificate: "{b64:robot.cert.pem}"}}
- name: the certificate is exchanged
  as: "signs-{id}"
  type: merge
  do: PATCH {csrs}/robot-{id}/status
  body: {status: {certificate: "{b64:chain.cert.pem}"}}
- name: a condition beside it, by who may not sign
  as: "writes-{id}"
  type: merge
  do: PATCH {csrs}/robot-{id}/status
  body: {status: {conditions: [{type: Failed, status: "True", reason: a, message: b}]}}
- name: the spec is edited by {who}
  for: {who: [writes, signs]}
  as: "{who}-{id}"
  type: merge
  do: PATCH {csrs}/other-{id}
  body: {spec: {signerName: example.com/robot}}
- name: "{says}"
  for:
  - {says: somebody asks for system:masters, file: masters.csr.pem, signer: kubernetes.io/kube-apiserver-client, csr: masters}
  - {says: somebody asks for it from another signer, file: masters.csr.pem, signer: example.com/robot, csr: masters2}
  - {says: somebody asks for a certificate of his own, file: robot.csr.pem, signer: kubernetes.io/kube-apiserver-client, csr: own}
  as: "writes-{id}"
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{csr}-{id}", /spec/signerName: "{signer}", /spec/request: "{b64:{file}}"}}
- name: a forged identity
  as: "writes-{id}"
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "forged-{id}", /spec/username: "system:admin", /spec/groups: ["system:masters"], /spec/uid: "0", /spec/extra: {a: [b]}}}
- name: a short life
  as: "writes-{id}"
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "short-{id}", /spec/expirationSeconds: 599}}
- name: a name that somebody else has taken
  as: "writes-{id}"
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "robot-{id}"}}
