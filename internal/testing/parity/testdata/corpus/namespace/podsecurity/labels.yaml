shows: Pod Security labels must be valid levels and versions
rows: [namespace.create, namespace.replace, namespace.patch]
steps:
- name: create with {mode} {says}
  for:
    mode: [enforce, audit, warn]
    value:
    - {says: a level, v: baseline}
    - {says: a word, v: bogus}
    - {says: capitals, v: Restricted}
    - {says: nothing, v: ""}
  do: POST {namespaces}?dryRun=All
  body: {apiVersion: v1, kind: Namespace, metadata: {name: "{id}-x", labels: {"pod-security.kubernetes.io/{mode}": "{v}"}}}
- name: create with {mode}-version {says}
  for:
    mode: [enforce, audit, warn]
    value:
    - {says: latest, v: latest}
    - {says: of today, v: v1.37}
    - {says: of tomorrow, v: v1.99}
    - {says: of the beginning, v: v1.0}
    - {says: with a patch, v: v1.37.2}
    - {says: without v, v: "1.37"}
    - {says: of another major version, v: v2.0}
    - {says: of a word, v: newest}
    - {says: of nothing, v: ""}
  do: POST {namespaces}?dryRun=All
  body: {apiVersion: v1, kind: Namespace, metadata: {name: "{id}-x", labels: {"pod-security.kubernetes.io/{mode}-version": "{v}"}}}
- name: create with {says}
  for:
  - {says: three mistakes, labels: {pod-security.kubernetes.io/warn: x, pod-security.kubernetes.io/enforce: x, pod-security.kubernetes.io/audit-version: x}}
  - {says: mistakes of metadata as well, labels: {pod-security.kubernetes.io/warn: x, a: -}}
  - {says: a label that has no meaning, labels: {pod-security.kubernetes.io/frob: x}}
  do: POST {namespaces}?dryRun=All
  body: {apiVersion: v1, kind: Namespace, metadata: {name: "{id}-x", labels: "{labels}"}}
- name: create with a mistake and a generated name
  do: POST {namespaces}?dryRun=All
  body: {apiVersion: v1, kind: Namespace, metadata: {generateName: "{id}-", labels: {pod-security.kubernetes.io/warn: x}}}
- name: create
  do: POST {namespaces}
  body: {base: namespace, set: {/metadata/labels: {pod-security.kubernetes.io/enforce: privileged}}}
- name: replace with {says}
  for:
  - {says: a word, labels: {pod-security.kubernetes.io/enforce: bogus}}
  - {says: a stricter level, labels: {pod-security.kubernetes.io/enforce: restricted, pod-security.kubernetes.io/enforce-version: v1.30}}
  - {says: another version, labels: {pod-security.kubernetes.io/enforce: restricted, pod-security.kubernetes.io/enforce-version: v1.31}}
  - {says: a milder level, labels: {pod-security.kubernetes.io/enforce: baseline}}
  - {says: none, labels: {}}
  do: PUT {namespaces}/{id}
  body: {base: namespace, set: {/metadata/labels: "{labels}"}}
- name: a {type} patch with a word
  for: {type: [merge, strategic, apply]}
  do: PATCH {namespaces}/{id}?fieldManager=m
  type: "{type}"
  body: {apiVersion: v1, kind: Namespace, metadata: {labels: {pod-security.kubernetes.io/warn: bogus}}}
- name: a patch of {at} with a word
  for: {at: [status]}
  do: PATCH {namespaces}/{id}/{at}
  type: merge
  body: {metadata: {labels: {pod-security.kubernetes.io/warn: bogus}}}
- name: a patch of what was wrong before, {says}
  for:
  - {says: another label, labels: {a: b}}
  - {says: the same mistake, labels: {pod-security.kubernetes.io/warn: bogus}}
  - {says: another mistake, labels: {pod-security.kubernetes.io/warn: more}}
  - {says: one mistake more, labels: {pod-security.kubernetes.io/audit: bogus}}
  - {says: no mistake, labels: {pod-security.kubernetes.io/warn: baseline}}
  do: PATCH {namespaces}/{id}
  type: merge
  body: {metadata: {labels: "{labels}"}}
- name: a mistake as {accept}
  for: {accept: [yaml, protobuf, table]}
  do: PATCH {namespaces}/{id}
  accept: "{accept}"
  type: merge
  body: {metadata: {labels: {pod-security.kubernetes.io/warn: more}}}
- name: a system namespace
  do: PATCH {namespaces}/kube-system?dryRun=All
  type: merge
  body: {metadata: {labels: {pod-security.kubernetes.io/enforce: restricted}}}
  only: [/metadata/labels, /kind, /message]
