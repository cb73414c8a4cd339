shows: the RequestedDuration column
rows: [csr.columns, csr.expiration]
steps:
- name: create {seconds}
  for: {seconds: [600, 601, 659, 660, 3599, 3600, 3661, 10799, 10800, 28800, 28801, 86399, 86400, 172799, 172800, 172801, 691200, 31536000, 63072000, 94608000, 2147483647]}
  do: POST {csrs}
  accept: table
  body: {base: csr, set: {/metadata/name: "{id}{seconds}", /metadata/labels: {s: "{id}"}, /spec/expirationSeconds: "{seconds}"}}
- name: create without
  do: POST {csrs}
  accept: table
  body: {base: csr, set: {/metadata/labels: {s: "{id}"}}}
- name: list
  do: GET {csrs}?labelSelector=s%3D{id}
  accept: table
- name: create for another user
  do: POST {csrs}
  accept: table
  headers: {Impersonate-User: "system:node:n1", Impersonate-Group: system:masters}
  body: {base: csr, set: {/metadata/name: "{id}node", /spec/signerName: kubernetes.io/kubelet-serving}}
- name: a table with {what} objects
  for: {what: [None, Metadata, Object]}
  do: GET {csrs}/{id}600?includeObject={what}
  accept: table
