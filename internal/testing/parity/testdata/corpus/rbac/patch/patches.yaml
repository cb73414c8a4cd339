shows: patches of every type
rows: [rbac.patch, patch.apply, patch.json, patch.merge, patch.strategic]
steps:
- for:
  - {at: "{roles}", of: role, part: rules, value: [{verbs: [watch], apiGroups: [apps], resources: [daemonsets]}]}
  - {at: "{clusterroles}", of: clusterrole, part: rules, value: [{verbs: [watch], nonResourceURLs: [/healthz]}]}
  - {at: "{rolebindings}", of: rolebinding, part: subjects, value: [{kind: Group, name: devs}]}
  - {at: "{clusterrolebindings}", of: clusterrolebinding, part: subjects, value: [{kind: ServiceAccount, name: robot, namespace: t}]}
  steps:
  - name: "{of}: create"
    do: POST {at}
    body: {base: "{of}"}
  - name: "{of}: {type}, another part"
    for: {type: [merge, strategic]}
    do: PATCH {at}/{id}
    type: "{type}"
    body: {"{part}": "{value}", metadata: {annotations: {n: "{type}"}}}
  - name: "{of}: {type}, a part of null"
    for: {type: [merge, strategic]}
    do: PATCH {at}/{id}
    type: "{type}"
    body: {"{part}": null}
  - name: "{of}: JSON patch"
    do: PATCH {at}/{id}
    type: json-patch
    body: [{op: add, path: "/{part}", value: "{value}"}, {op: add, path: "/{part}/-", value: {}}, {op: remove, path: "/{part}/1"}]
  - name: "{of}: JSON patch of a mistake"
    do: PATCH {at}/{id}
    type: json-patch
    body: [{op: add, path: "/{part}/-", value: {}}]
  - name: "{of}: JSON patch without effect"
    do: PATCH {at}/{id}
    type: json-patch
    body: [{op: test, path: /metadata/name, value: "{id}"}]
  - name: "{of}: apply, a conflict"
    do: PATCH {at}/{id}?fieldManager=m
    type: apply
    body: {base: "{of}", set: {"/{part}": []}}
  - name: "{of}: apply by force"
    do: PATCH {at}/{id}?fieldManager=m&force=true
    type: apply
    body: {base: "{of}"}
  - name: "{of}: apply without the part"
    do: PATCH {at}/{id}?fieldManager=m
    type: apply
    body: {base: "{of}", remove: ["/{part}"]}
  - name: "{of}: apply creates"
    do: PATCH {at}/{id}-applied?fieldManager=m
    type: apply
    body: {base: "{of}", set: {/metadata/name: "{id}-applied"}}
  - name: "{of}: apply, an unknown field"
    do: PATCH {at}/{id}-applied?fieldManager=m
    type: apply
    body: {base: "{of}", set: {/metadata/name: "{id}-applied", /frob: 1}}
  - name: "{of}: apply of {version}"
    for: {version: [v1beta1, v1alpha1]}
    do: PATCH {at}/{id}-applied?fieldManager=old
    type: apply
    body: {base: "{of}", set: {/metadata/name: "{id}-applied", /apiVersion: "rbac.authorization.k8s.io/{version}"}}
  - name: "{of}: {type}, {version}"
    for:
      version: [v1beta1, v1alpha1]
      type: [merge, strategic]
    do: PATCH {at}/{id}
    type: "{type}"
    body: {apiVersion: "rbac.authorization.k8s.io/{version}", metadata: {labels: {version: "{version}"}}}
  - name: "{of}: {type} of one that isn't there"
    for: {type: [merge, strategic, json-patch]}
    do: PATCH {at}/{id}-nope
    type: "{type}"
    body: []
  - name: "{of}: merge patch of one that isn't there"
    do: PATCH {at}/{id}-nope
    type: merge
    body: {metadata: {labels: {a: b}}}
