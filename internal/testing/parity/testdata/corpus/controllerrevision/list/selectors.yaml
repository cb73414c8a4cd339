shows: ControllerRevisions are listed by selector, by namespace and in pages
rows: [controllerrevision, parameter.selectors]
steps:
- name: create {name}
  for:
  - {name: b, labels: {tier: front}, revision: 2}
  - {name: a, labels: {tier: back}, revision: 1}
  - {name: c, labels: null, revision: 3}
  do: POST {revisions}
  body: {base: controllerrevision, set: {/metadata/name: "{name}", /metadata/labels: "{labels}", /revision: "{revision}"}}
- name: list {says}
  for:
  - {says: of all, query: ""}
  - {says: by label, query: labelSelector=tier%3Dfront}
  - {says: without a label, query: labelSelector=!tier}
  - {says: by name, query: fieldSelector=metadata.name%3Da}
  - {says: by namespace, query: fieldSelector=metadata.namespace%3Dother}
  - {says: by revision, query: fieldSelector=revision%3D1}
  - {says: by labels that can't be parsed, query: labelSelector=a+in+b}
  - {says: two at a time, query: limit=2}
  - {says: from version 0, query: resourceVersion=0}
  - {says: with a match and no version, query: resourceVersionMatch=Exact}
  do: GET {revisions}?{query}
- name: list of all namespaces by field
  do: GET {all-revisions}
  query: {fieldSelector: "metadata.namespace={ns}"}
- name: list of all namespaces by field, as a table
  do: GET {all-revisions}
  accept: table
  query: {fieldSelector: "metadata.namespace={ns}"}
