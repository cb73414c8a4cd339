shows: a body in the internal version uses the fields of kube-apiserver's internal types, with metadata at the top level
rows: [definition.apiversions, patch.merge, patch.json, csr.patch, csr.approval, csr.status, daemonset.patch, controllerrevision]
steps:
- name: a CSR
  do: POST {csrs}
  body: {base: csr, set: {/metadata/labels: {old: "1"}}}
- name: a patch of a CSR, {says}
  for:
  - {says: with a name and labels, body: {name: "{id}", labels: {a: b}}}
  - {says: with a name, body: {name: "{id}"}}
  - {says: without a name, body: {}}
  - {says: with another name, body: {name: x}}
  - {says: with a namespace, body: {name: "{id}", namespace: x}}
  - {says: with annotations and finalizers, body: {name: "{id}", annotations: {c: d}, finalizers: [example.com/f]}}
  - {says: with nothing that is odd, body: {name: "{id}", metadata: null, spec: null, status: null}}
  - {says: with a spec, body: {name: "{id}", Spec: {SignerName: x.io/y, Request: YQ==}}}
  - {says: with a status, body: {name: "{id}", Status: {Conditions: [{Type: Approved, Status: "True"}], Certificate: YQ==}}}
  - {says: with labels that are numbers, body: {name: "{id}", labels: {a: 1}}}
  - {says: with a spec that is a text, body: {name: "{id}", Spec: x}}
  - {says: with an unknown field in its spec, body: {name: "{id}", Spec: {signerName: x.io/y}}}
  do: PATCH {csrs}/{id}
  type: merge
  body: {base: "{body}", set: {/apiVersion: certificates.k8s.io/__internal}}
- name: what came of it
  do: GET {csrs}/{id}
- name: a patch with validation {validation}
  for: {validation: [Strict, Warn, Ignore]}
  do: PATCH {csrs}/{id}?fieldValidation={validation}
  type: merge
  body: {apiVersion: certificates.k8s.io/__internal, name: "{id}", labels: {v: "{validation}"}}
- name: an approval, {says}
  for:
  - {says: by names of v1, body: {name: "{id}", status: {conditions: [{type: Approved, status: "True"}]}}}
  - {says: that is denied as well, body: {name: "{id}", Status: {Conditions: [{Type: Approved, Status: "True"}, {Type: Denied, Status: "True"}]}}}
  - {says: by names of Go, body: {name: "{id}", Status: {Conditions: [{Type: Approved, Status: "True", Reason: r, Message: m}]}}}
  do: PATCH {csrs}/{id}/approval
  type: merge
  body: {base: "{body}", set: {/apiVersion: certificates.k8s.io/__internal}}
- name: a certificate
  do: PATCH {csrs}/{id}/status
  type: merge
  body: {apiVersion: certificates.k8s.io/__internal, name: "{id}", Status: {Certificate: "{b64:robot.cert.pem}"}}
- name: a JSON patch of a CSR
  do: PATCH {csrs}/{id}
  type: json-patch
  body:
  - {op: replace, path: /apiVersion, value: certificates.k8s.io/__internal}
  - {op: move, from: /metadata/name, path: /name}
- name: a {type} patch of a CSR
  for: {type: [strategic, apply]}
  do: PATCH {csrs}/{id}?fieldManager=m
  type: "{type}"
  body: {apiVersion: certificates.k8s.io/__internal, kind: CertificateSigningRequest, name: "{id}", labels: {a: b}}
- name: a DaemonSet
  do: POST {daemonsets}
  body: {base: daemonset}
- name: a patch of a DaemonSet, {says}
  for:
  - {says: with a name, body: {name: x}}
  - {says: with a name and a namespace, body: {name: x, namespace: "{ns}"}}
  - {says: whole, body: {name: x, namespace: "{ns}", annotations: {deprecated.daemonset.template.generation: seven}, Spec: {Selector: {matchLabels: {app: x}}, MinReadySeconds: 3, TemplateGeneration: 7, RevisionHistoryLimit: 10, UpdateStrategy: {Type: RollingUpdate, RollingUpdate: {MaxUnavailable: 1}}, Template: {labels: {app: x}, Spec: {RestartPolicy: Always, DNSPolicy: ClusterFirst, TerminationGracePeriodSeconds: 30, SecurityContext: {}, Containers: [{Name: c, Image: "img:2", ImagePullPolicy: Always, TerminationMessagePath: /dev/log, TerminationMessagePolicy: File}]}}}}}
  - {says: "without a restart policy", body: {name: x, namespace: "{ns}", Spec: {Selector: {matchLabels: {app: x}}, UpdateStrategy: {Type: OnDelete}, Template: {labels: {app: x}, Spec: {Containers: [{Name: c, Image: "img:2"}]}}}}}
  do: PATCH {daemonsets}/x
  type: merge
  body: {base: "{body}", set: {/apiVersion: apps/__internal}}
- name: its status
  do: PATCH {daemonsets}/x/status
  type: merge
  body: {apiVersion: apps/__internal, name: x, namespace: "{ns}", Status: {NumberReady: 3, numberReady: 4, Conditions: [{Type: t, Status: "True"}]}}
- name: a revision
  do: POST {revisions}
  body: {base: controllerrevision}
- name: a patch of a revision, {says}
  for:
  - {says: with its number alone, body: {name: x, namespace: "{ns}", Revision: 7}}
  - {says: with data, body: {name: x, namespace: "{ns}", Revision: 7, Data: {a: b}}}
  - {says: with no data, body: {name: x, namespace: "{ns}", Revision: 7, Data: null}}
  do: PATCH {revisions}/x
  type: merge
  body: {base: "{body}", set: {/apiVersion: apps/__internal}}
- name: a namespace
  do: POST {namespaces}
  body: {base: namespace}
- name: a patch of a namespace
  do: PATCH {namespaces}/{id}
  type: merge
  body: {apiVersion: __internal, name: "{id}", labels: {a: b}, Spec: {Finalizers: [x]}, Status: {Phase: Terminating}}
- name: a patch of the status of a namespace
  do: PATCH {namespaces}/{id}/status
  type: merge
  body: {apiVersion: __internal, name: "{id}", Status: {Phase: Active, Conditions: [{Type: t, Status: "True", LastTransitionTime: "2026-01-02T03:04:05Z"}]}}
- name: creation of a CSR as {type}
  for: {type: [json, yaml]}
  do: POST {csrs}
  type: "{type}"
  body: {base: csr, set: {/apiVersion: certificates.k8s.io/__internal, /name: y, /Spec: {SignerName: 1}}}
- name: creation of a {kind} as {type}
  for:
    type: [json, yaml]
    of:
    - {kind: DaemonSet, to: "{daemonsets}", base: daemonset, version: apps/__internal}
    - {kind: DaemonSet of extensions, to: "{daemonsets}", base: daemonset, version: extensions/__internal}
    - {kind: revision, to: "{revisions}", base: controllerrevision, version: apps/__internal}
    - {kind: namespace, to: "{namespaces}", base: namespace, version: __internal}
    - {kind: CSR among DaemonSets, to: "{daemonsets}", base: csr, version: certificates.k8s.io/__internal}
    - {kind: list, to: "{daemonsets}", base: {kind: DaemonSetList, items: [{metadata: {name: x}}]}, version: apps/__internal}
  do: POST {to}
  type: "{type}"
  body: {base: "{base}", set: {/apiVersion: "{version}"}}
- name: a {kind} with validation {validation}
  for:
    validation: [Strict, Warn]
    of:
    - {kind: TokenReview, group: authentication.k8s.io, to: tokenreviews}
    - {kind: SelfSubjectReview, group: authentication.k8s.io, to: selfsubjectreviews}
    - {kind: SubjectAccessReview, group: authorization.k8s.io, to: subjectaccessreviews}
    - {kind: SelfSubjectAccessReview, group: authorization.k8s.io, to: selfsubjectaccessreviews}
    - {kind: SelfSubjectRulesReview, group: authorization.k8s.io, to: selfsubjectrulesreviews}
  do: POST /apis/{group}/v1/{to}?fieldValidation={validation}
  body: {apiVersion: "{group}/__internal", kind: "{kind}", spec: 5}
- name: a replacement with validation {validation}
  for: {validation: [Strict, Warn, Ignore]}
  do: PUT {daemonsets}/x?fieldValidation={validation}
  body: {base: daemonset, set: {/apiVersion: apps/__internal, /Spec: {}, /Frob: {}}}
- name: a {kind} in protobuf
  for:
  - {kind: DaemonSet, to: "{daemonsets}", raw: azhzAAocCg9hcHBzL19faW50ZXJuYWwSCURhZW1vblNldBIA}
  - {kind: CSR, to: "{csrs}", raw: azhzAAo7Ch5jZXJ0aWZpY2F0ZXMuazhzLmlvL19faW50ZXJuYWwSGUNlcnRpZmljYXRlU2lnbmluZ1JlcXVlc3QSAA==}
  - {kind: namespace, to: "{namespaces}", raw: azhzAAoXCgpfX2ludGVybmFsEglOYW1lc3BhY2USAA==}
  do: POST {to}
  type: protobuf
  raw64: "{raw}"
