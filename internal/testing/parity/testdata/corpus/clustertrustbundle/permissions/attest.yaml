shows: writing a signer's bundle needs the attest permission, except for garbage collection
rows: [bundle.attest]
steps:
- steps:
  - name: a role for {who}
    do: POST {clusterroles}
    body:
      metadata: {name: "{who}-{id}"}
      rules:
      - {apiGroups: [certificates.k8s.io], resources: [clustertrustbundles], verbs: [create, patch, delete]}
      - {apiGroups: [certificates.k8s.io], resources: [signers], resourceNames: ["{signer}"], verbs: ["{verb}"]}
  - name: a binding for {who}
    do: POST {clusterrolebindings}
    body: {metadata: {name: "{who}-{id}"}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "{who}-{id}"}, subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "{who}-{id}"}]}
  for:
  - {who: exact, signer: example.com/robot, verb: attest}
  - {who: domain, signer: example.com/*, verb: attest}
  - {who: signs, signer: example.com/robot, verb: sign}
- do: POST /apis/authorization.k8s.io/v1/selfsubjectrulesreviews
  for: {who: [exact, domain, signs]}
  as: "{who}-{id}"
  body: {spec: {namespace: "{ns}"}}
  until: {code: 201, contains: '"signers"'}
- name: "{who} creates a bundle for {signer}"
  for: {who: [exact, domain, signs], signer: [robot, other]}
  as: "{who}-{id}"
  do: POST {bundles}
  body: {base: clustertrustbundle, set: {/metadata/name: "example.com:{signer}:{who}-{id}", /spec/signerName: "example.com/{signer}"}}
- name: a bundle without a signer needs no permission to attest
  as: "signs-{id}"
  do: POST {bundles}
  body: {base: clustertrustbundle}
- name: patch {says} without the permission
  for:
  - {says: nothing, patch: {}}
  - {says: the anchors, patch: {spec: {trustBundle: "{text:authority.cert.pem}"}}}
  - {says: a label, patch: {metadata: {labels: {a: b}}}}
  - {says: the signer away, patch: {spec: {signerName: null}}}
  - {says: a finalizer, patch: {metadata: {finalizers: [example.com/a]}}}
  - {says: the finalizer away, patch: {metadata: {finalizers: null}}}
  as: "signs-{id}"
  type: merge
  do: PATCH {bundles}/example.com:robot:exact-{id}
  body: "{patch}"
- name: delete without the permission
  as: "signs-{id}"
  do: DELETE {bundles}/example.com:robot:exact-{id}
