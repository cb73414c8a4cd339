shows: Table and PartialObjectMetadata responses for get, list, create, update and delete
rows: [content.table]
report: 34
steps:
- name: create as {accept}
  for: {accept: [table, partial, partial-list]}
  do: POST {daemonsets}
  accept: "{accept}"
  body: {base: daemonset, set: {/metadata/name: "{case}", /metadata/labels: {n: "{case}"}}}
- name: create a CSR as {accept}
  for: {accept: [table, partial]}
  do: POST {csrs}
  accept: "{accept}"
  body: {base: csr, set: {/metadata/name: "{id}-{case}", /metadata/labels: {scenario: "{id}"}}}
- name: "{at} as a table, {include}"
  for:
    at: ["{daemonsets}/c1", "{daemonsets}"]
    include: [None, Metadata, Object, "", none, Frob]
  do: GET {at}?includeObject={include}
  accept: table
- name: CSRs as a table, {include}
  for: {include: [None, Metadata, Object]}
  do: GET {csrs}?labelSelector=scenario%3D{id}&includeObject={include}
  accept: table
- name: "{at} as {accept}"
  for:
    at: ["{daemonsets}/c1/status", "{csrs}/{id}-c1/approval", "{daemonsets}?limit=1", "{daemonsets}?fieldSelector=metadata.name%3Dnope", "{daemonsets}/missing"]
    accept: [table, partial, partial-list]
  do: GET {at}
  accept: "{accept}"
- name: a table of v1beta1
  do: GET {daemonsets}/c1
  accept: application/json;as=Table;v=v1beta1;g=meta.k8s.io
- name: a table with its parameter twice
  do: GET {daemonsets}/c1?includeObject=None&includeObject=Object
  accept: table
- name: a patch as {accept}
  for: {accept: [table, partial, partial-list]}
  do: PATCH {daemonsets}/c1
  type: merge
  accept: "{accept}"
  body: {spec: {minReadySeconds: 1}}
- name: a replacement as {accept}
  for: {accept: [table, partial, partial-list]}
  do: PUT {daemonsets}/c1?dryRun=All
  accept: "{accept}"
  body: {base: daemonset, set: {/metadata/name: c1}}
- name: as {accept}, {at}
  for: {accept: [table, partial, partial-list], at: [/apis/apps/v1, "{namespaces}/{ns}", "{revisions}"]}
  do: GET {at}
  accept: "{accept}"
- name: a deletion as {accept}
  for: {accept: [table, partial, partial-list]}
  do: DELETE {daemonsets}/{case}
  accept: "{accept}"
- name: a deletion of a collection as {accept}
  for: {accept: [table, partial-list]}
  do: DELETE {daemonsets}
  accept: "{accept}"
