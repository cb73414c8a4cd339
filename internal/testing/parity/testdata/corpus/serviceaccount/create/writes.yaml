shows: ServiceAccounts are validated, warned about and deleted
rows: [serviceaccount.write]
profile: custom-resources
steps:
- name: create, {says}
  for:
  - {says: as it is, at: /metadata/labels, value: {}}
  - {says: with references to Secrets, at: /secrets, value: [{name: a, namespace: other, kind: Secret, uid: u}, {}]}
  - {says: with pull secrets, at: /imagePullSecrets, value: [{name: a}, {name: ""}]}
  - {says: without a mounted token, at: /automountServiceAccountToken, value: false}
  - {says: with the deprecated annotation, at: /metadata/annotations, value: {kubernetes.io/enforce-mountable-secrets: ""}}
  - {says: with a name in capitals, at: /metadata/name, value: A_b}
  - {says: with a finalizer without a domain, at: /metadata/finalizers, value: [f]}
  - {says: with an unknown field, at: /frob, value: 1}
  - {says: of another kind, at: /kind, value: Secret}
  - {says: of the internal version, at: /apiVersion, value: __internal}
  do: POST {namespaces}/{ns}/serviceaccounts
  body: {base: serviceaccount, set: {/metadata/name: "{case}", "{at}": "{value}"}}
- name: replace {name} without a version
  for: {name: [c1, nope]}
  do: PUT {namespaces}/{ns}/serviceaccounts/{name}
  body: {base: serviceaccount, set: {/metadata/name: "{name}", /secrets: [{name: b, namespace: other}]}}
- name: patch, {says}
  for:
  - {says: adding a Secret, type: strategic, patch: {secrets: [{name: c, fieldPath: p}]}}
  - {says: adding the annotation, type: merge, patch: {metadata: {annotations: {kubernetes.io/enforce-mountable-secrets: "true"}}}}
  - {says: keeping the annotation, type: merge, patch: {automountServiceAccountToken: true}}
  - {says: adding a bad finalizer, type: merge, patch: {metadata: {finalizers: [f]}}}
  - {says: by apply, type: apply, patch: {apiVersion: v1, kind: ServiceAccount, secrets: [{name: d}]}}
  do: PATCH {namespaces}/{ns}/serviceaccounts/c1?fieldManager={case}
  type: "{type}"
  body: "{patch}"
- name: delete {path}
  for: {path: [/c1, /nope, ""]}
  do: DELETE {namespaces}/{ns}/serviceaccounts{path}
