shows: SubjectAccessReview checks a user's permissions
rows: [authorization.subjectaccessreview, definition.fieldselectorrequirement]
steps:
- name: "{says}"
  for:
  - {says: the administrators' group, spec: {groups: ["system:masters"], resourceAttributes: {verb: delete, group: apps, resource: daemonsets, namespace: "{ns}"}}}
  - {says: somebody without rights, spec: {user: bob, resourceAttributes: {verb: get, resource: namespaces, name: x}}}
  - {says: nobody reads health, spec: {groups: ["system:unauthenticated"], nonResourceAttributes: {verb: get, path: /livez}}}
  - {says: nobody reads metrics, spec: {groups: ["system:unauthenticated"], nonResourceAttributes: {verb: get, path: /metrics}}}
  - {says: who has a name reads discovery, spec: {user: bob, groups: ["system:authenticated"], nonResourceAttributes: {verb: get, path: /apis/apps/v1}}}
  - {says: but doesn't write there, spec: {user: bob, groups: ["system:authenticated"], nonResourceAttributes: {verb: post, path: /apis}}}
  - {says: with all that can be said, spec: {user: bob, uid: u, groups: [a, b], extra: {k: [v, w]}, resourceAttributes: {verb: update, group: apps, version: v1, resource: daemonsets, subresource: status, namespace: n, name: x}}}
  - {says: about nothing, spec: {user: bob, resourceAttributes: {}}}
  - {says: for neither user nor group, spec: {resourceAttributes: {verb: get}}}
  - {says: about neither a resource nor a path, spec: {user: bob}}
  - {says: about both, spec: {user: bob, resourceAttributes: {verb: get}, nonResourceAttributes: {path: /}}}
  - {says: with no spec, spec: {}}
  - {says: with an unknown field, spec: {user: bob, resourceAttributes: {verb: get, colour: red}}}
  do: POST /apis/authorization.k8s.io/v1/subjectaccessreviews
  body: {apiVersion: authorization.k8s.io/v1, kind: SubjectAccessReview, spec: "{spec}"}
- name: selector, {says}
  for:
  - {says: raw, field: {rawSelector: "spec.signerName=a.b/c"}}
  - {says: raw with two values, field: {rawSelector: "a=b,c!=d"}}
  - {says: raw and malformed, field: {rawSelector: "a b"}}
  - {says: a requirement, field: {requirements: [{key: spec.signerName, operator: In, values: [a.b/c]}]}}
  - {says: the other operator, field: {requirements: [{key: spec.signerName, operator: NotIn, values: [a.b/c]}]}}
  - {says: two values, field: {requirements: [{key: k, operator: In, values: [a, b]}]}}
  - {says: no value, field: {requirements: [{key: k, operator: In}]}}
  - {says: no key, field: {requirements: [{operator: In, values: [a]}]}}
  - {says: existence, field: {requirements: [{key: k, operator: Exists}]}}
  - {says: existence of a value, field: {requirements: [{key: k, operator: DoesNotExist, values: [a]}]}}
  - {says: an unknown operator, field: {requirements: [{key: k, operator: Like, values: [a]}]}}
  - {says: one known and one unknown, field: {requirements: [{key: k, operator: Like, values: [a]}, {key: k, operator: In, values: [b]}]}}
  - {says: no operator, field: {requirements: [{key: k}]}}
  - {says: both forms, field: {rawSelector: a=b, requirements: [{key: k, operator: In, values: [a]}]}}
  - {says: no form, field: {}}
  do: POST /apis/authorization.k8s.io/v1/subjectaccessreviews
  body: {spec: {user: bob, resourceAttributes: {verb: list, group: certificates.k8s.io, resource: certificatesigningrequests, fieldSelector: "{field}"}}}
- name: label selector, {says}
  for:
  - {says: raw, label: {rawSelector: "a in (b,c),d"}}
  - {says: raw and malformed, label: {rawSelector: "a in b"}}
  - {says: requirements, label: {requirements: [{key: k, operator: In, values: [a, b]}, {key: l, operator: Exists}, {key: m, operator: DoesNotExist}, {key: n, operator: NotIn, values: [c]}]}}
  - {says: a value that no label has, label: {requirements: [{key: k, operator: In, values: ["a b"]}]}}
  - {says: a key that no label has, label: {requirements: [{key: "a b", operator: Exists}]}}
  - {says: no value, label: {requirements: [{key: k, operator: In}]}}
  - {says: existence of a value, label: {requirements: [{key: k, operator: Exists, values: [a]}]}}
  - {says: an unknown operator, label: {requirements: [{key: k, operator: Like, values: [a]}]}}
  - {says: both forms, label: {rawSelector: a=b, requirements: [{key: k, operator: In, values: [a]}]}}
  - {says: no form, label: {}}
  do: POST /apis/authorization.k8s.io/v1/subjectaccessreviews
  body: {spec: {user: bob, resourceAttributes: {verb: list, group: apps, resource: daemonsets, labelSelector: "{label}"}}}
- name: metadata, {says}
  for:
  - {says: a name, metadata: {name: x}}
  - {says: a namespace, metadata: {namespace: x}}
  - {says: labels, metadata: {labels: {a: b}}}
  - {says: managedFields alone, metadata: {managedFields: []}}
  do: POST /apis/authorization.k8s.io/v1/subjectaccessreviews
  body: {metadata: "{metadata}", spec: {user: bob, resourceAttributes: {verb: get}}}
- name: a status that nobody believes
  do: POST /apis/authorization.k8s.io/v1/subjectaccessreviews
  body: {spec: {user: bob, resourceAttributes: {verb: get}}, status: {allowed: true, reason: so}}
- name: asked by somebody without rights
  as: bob
  do: POST /apis/authorization.k8s.io/v1/subjectaccessreviews
  body: {spec: {user: bob, resourceAttributes: {verb: get}}}
- name: the group
  do: GET /apis/authorization.k8s.io/v1
- name: a {kind} of {old}
  for:
  - {group: authorization, resource: subjectaccessreviews, kind: SubjectAccessReview, old: v1beta1}
  - {group: authorization, resource: selfsubjectaccessreviews, kind: SelfSubjectAccessReview, old: v1beta1}
  - {group: authorization, resource: selfsubjectrulesreviews, kind: SelfSubjectRulesReview, old: v1beta1}
  - {group: authentication, resource: tokenreviews, kind: TokenReview, old: v1beta1}
  - {group: authentication, resource: selfsubjectreviews, kind: SelfSubjectReview, old: v1beta1}
  - {group: authentication, resource: selfsubjectreviews, kind: SelfSubjectReview, old: v1alpha1}
  do: POST /apis/{group}.k8s.io/v1/{resource}
  body: {apiVersion: "{group}.k8s.io/{old}", kind: "{kind}", spec: {}}
- name: a group of v1beta1
  do: POST /apis/authorization.k8s.io/v1/subjectaccessreviews?fieldValidation=Strict
  body: {apiVersion: authorization.k8s.io/v1beta1, kind: SubjectAccessReview, spec: {user: bob, group: [a], resourceAttributes: {verb: get}}}
- name: a local question of v1beta1
  do: POST /apis/authorization.k8s.io/v1/namespaces/{ns}/localsubjectaccessreviews
  body: {apiVersion: authorization.k8s.io/v1beta1, kind: LocalSubjectAccessReview, metadata: {namespace: "{ns}"}, spec: {user: bob, resourceAttributes: {verb: get, namespace: "{ns}"}}}
