shows: a no-op write is not stored, even a second after the last change
rows: [definition.fieldsv1, daemonset.replace, daemonset.patch, daemonset.status, csr.patch, csr.approval, csr.status, namespace.patch]
steps:
- name: a DaemonSet
  do: POST {daemonsets}
  save: {ds: ""}
  body: {base: daemonset}
- name: a CSR
  do: POST {csrs}
  save: {csr: ""}
  body: {base: csr}
- name: a namespace
  do: POST {namespaces}
  save: {namespace: ""}
  body: {base: namespace}
- name: an apply
  do: PATCH {daemonsets}/x?fieldManager=m
  type: apply
  body: &applied {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x, labels: {m: m}}}
- name: a status
  do: PATCH {daemonsets}/x/status
  type: merge
  body: &status {status: {numberReady: 1}}
- name: an approval
  do: PATCH {csrs}/{id}/approval
  type: merge
  body: {status: {conditions: [{type: Approved, status: "True"}]}}
- name: a certificate
  do: PATCH {csrs}/{id}/status
  type: merge
  save: {signed: ""}
  body: &certificate {status: {certificate: "{b64:robot.cert.pem}"}}
- for:
  - {says: an empty patch of the DaemonSet, method: PATCH, path: "{daemonsets}/x", type: merge, body: {}}
  - {says: a label of the DaemonSet, method: PATCH, path: "{daemonsets}/x", type: merge, body: {metadata: {labels: {app: x}}}}
  - {says: the image of the DaemonSet, method: PATCH, path: "{daemonsets}/x", type: strategic, body: {spec: {template: {spec: {containers: [{name: c, image: "img:1"}]}}}}}
  - {says: the template generation of the DaemonSet, method: PATCH, path: "{daemonsets}/x", type: merge, body: {metadata: {annotations: {deprecated.daemonset.template.generation: "9"}}}}
  - {says: the status of the DaemonSet at its main path, method: PATCH, path: "{daemonsets}/x", type: merge, body: {status: {numberReady: 7}}}
  - {says: the DaemonSet in another version, method: PATCH, path: "{daemonsets}/x", type: merge, body: {apiVersion: apps/v1beta2}}
  - {says: the apply, method: PATCH, path: "{daemonsets}/x?fieldManager=m", type: apply, body: *applied}
  - {says: the status, method: PATCH, path: "{daemonsets}/x/status", type: merge, body: *status}
  - {says: an empty patch of the CSR, method: PATCH, path: "{csrs}/{id}", type: merge, body: {}}
  - {says: the spec of the CSR, method: PATCH, path: "{csrs}/{id}", type: merge, body: {spec: {username: mallory}}}
  - {says: the certificate, method: PATCH, path: "{csrs}/{id}/status", type: merge, body: *certificate}
  - {says: an empty patch of the namespace, method: PATCH, path: "{namespaces}/{id}", type: merge, body: {}}
  - {says: the finalizers of the namespace, method: PATCH, path: "{namespaces}/{id}", type: merge, body: {spec: {finalizers: []}}}
  - {says: the status of the namespace, method: PATCH, path: "{namespaces}/{id}/status", type: merge, body: {status: {phase: Active}}}
  steps:
  - pause: 1100ms
  - name: again, {says}
    do: "{method} {path}"
    type: "{type}"
    body: "{body}"
- for:
  - {says: the DaemonSet, path: "{daemonsets}/x", object: "{ds}"}
  - {says: the approval, path: "{csrs}/{id}/approval", object: "{signed}"}
  - {says: the finalizers of the namespace, path: "{namespaces}/{id}/finalize", object: "{namespace}"}
  steps:
  - pause: 1100ms
  - name: replaced with the same, {says}
    do: PUT {path}
    body: {base: "{object}", remove: [/metadata/resourceVersion]}
# The applied configuration differs from its stored form.
- name: applied, {says}
  for: &forms
  - {says: a quantity in another form, path: "{daemonsets}/a", body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: a}, spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i, resources: {limits: {cpu: 1000m}}}]}}}}}
  - {says: a status, path: "{daemonsets}/b", body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: b}, spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}}, status: {numberReady: 4}}}
  - {says: a field that is dropped, path: "{daemonsets}/c", body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: c}, spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {volumes: [{name: v, emptyDir: {mode: 448}}], containers: [{name: c, image: i}]}}}}}
  - {says: a template generation, path: "{daemonsets}/d", body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: d, annotations: {deprecated.daemonset.template.generation: "7"}}, spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}}}}
  - {says: another user of a CSR, path: "{csrs}/{id}-a", body: {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: "{id}-a"}, spec: {username: mallory, signerName: a.b/c, usages: [any], request: "{b64:robot.csr.pem}"}}}
  - {says: a phase, path: "{namespaces}/{id}-a", body: {apiVersion: v1, kind: Namespace, metadata: {name: "{id}-a"}, status: {phase: Terminating}}}
  do: PATCH {path}?fieldManager=m
  type: apply
  body: "{body}"
- pause: 1100ms
- name: applied again, {says}
  for: *forms
  do: PATCH {path}?fieldManager=m
  type: apply
  body: "{body}"
- pause: 1100ms
- name: replaced with what was applied, {says}
  for: *forms
  do: PUT {path}?fieldManager=m
  body: "{body}"
- pause: 1100ms
- name: patched with what was applied, {says}
  for: *forms
  do: PATCH {path}?fieldManager=m
  type: merge
  body: "{body}"
- pause: 1100ms
- name: again, the DaemonSet in the version extensions/v1beta1
  do: PATCH {daemonsets}/x
  type: merge
  body: {apiVersion: extensions/v1beta1}
