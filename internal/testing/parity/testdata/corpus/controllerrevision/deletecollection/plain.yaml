shows: deletecollection deletes all matching ControllerRevisions
rows: [controllerrevision, parameter.delete]
steps:
- name: create {name}
  for:
  - {name: a, labels: {tier: front}, finalizers: null}
  - {name: b, labels: {tier: front}, finalizers: [example.com/b]}
  - {name: c, labels: {tier: back}, finalizers: null}
  - {name: d, labels: null, finalizers: null}
  do: POST {revisions}
  body: {base: controllerrevision, set: {/metadata/name: "{name}", /metadata/labels: "{labels}", /metadata/finalizers: "{finalizers}"}}
- name: delete {says}
  for:
  - {says: by an unknown field, query: fieldSelector=revision%3D1}
  - {says: with an unknown policy, query: propagationPolicy=Bogus}
  - {says: by label not really, query: labelSelector=tier%3Dfront&dryRun=All}
  - {says: by label, query: labelSelector=tier%3Dfront}
  - {says: by name, query: fieldSelector=metadata.name%3Dc}
  - {says: all in the foreground, query: propagationPolicy=Foreground}
  do: DELETE {revisions}?{query}
- name: what is left
  do: GET {revisions}
  accept: partial-list
