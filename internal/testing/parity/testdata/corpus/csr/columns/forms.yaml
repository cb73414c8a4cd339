shows: which endpoints return a Table, and which objects it includes
rows: [csr.columns, csr.approval, csr.status]
steps:
- name: create as a table
  do: POST {csrs}
  accept: table
  body: {base: csr}
- name: read {at} as {accept}
  for:
    at: [status, approval]
    accept: [table, partial, partial-list, "application/json;as=Table;v=v1;g=meta.k8s.io,application/json"]
  do: GET {csrs}/{id}/{at}
  accept: "{accept}"
- name: write {at} as {accept}
  for:
    at: [status, approval]
    accept: [table, partial]
  do: PATCH {csrs}/{id}/{at}
  type: merge
  accept: "{accept}"
  # Explicit timestamps make the second write a no-op regardless of when it runs.
  body: {status: {conditions: [{type: Failed, status: "True", lastUpdateTime: "2024-01-02T03:04:05Z", lastTransitionTime: "2024-01-02T03:04:05Z"}]}}
- name: replace as a table
  do: PUT {csrs}/{id}
  accept: table
  body: {base: csr, set: {/metadata/labels/a: b}}
- name: delete as a table
  do: DELETE {csrs}/{id}?dryRun=All
  accept: table
- name: an empty list as a table
  do: GET {csrs}?fieldSelector=metadata.name%3D{id}-nothing
  accept: table
