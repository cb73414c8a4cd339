shows: watching CSRs by signerName
rows: [csr.watch, csr.signername]
steps:
- name: the version to begin with
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}first"}}
  save: {rv: /metadata/resourceVersion}
- watch: w
  name: watch a signer
  do: GET {csrs}?watch=true&resourceVersion={rv}&fieldSelector=spec.signerName%3D{id}.example.com/robot
- watch: v
  name: watch a name by the old path
  do: GET /apis/certificates.k8s.io/v1/watch/certificatesigningrequests/{id}c1?resourceVersion={rv}
- watch: u
  name: watch by the old path
  do: GET /apis/certificates.k8s.io/v1/watch/certificatesigningrequests?resourceVersion={rv}&fieldSelector=spec.signerName%3D{id}.example.com/other
- name: create for {signer}
  for: {signer: [robot, other]}
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}{case}", /spec/signerName: "{id}.example.com/{signer}"}}
- name: approve {n}
  for: {n: [1, 2]}
  do: PATCH {csrs}/{id}c{n}/approval
  type: merge
  body: {status: {conditions: [{type: Approved, status: "True"}]}}
- name: sign
  do: PATCH {csrs}/{id}c1/status
  type: merge
  body: {status: {certificate: "{b64:robot.cert.pem}"}}
- name: delete {n}
  for: {n: [1, 2]}
  do: DELETE {csrs}/{id}c{n}
- events: w
  count: 4
  name: events of the signer
- events: v
  count: 4
  name: events of the name
- events: u
  count: 3
  name: events of the other signer
- name: watch {says}
  for:
  - {says: a field that is none, query: "fieldSelector=spec.frob%3D1"}
  - {says: an old version, query: "resourceVersion={rv}&timeoutSeconds=1&fieldSelector=metadata.name%3D{id}none"}
  - {says: initial events, query: "sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true&timeoutSeconds=1&fieldSelector=metadata.name%3D{id}none"}
  do: GET {csrs}?watch=true&{query}
- watch: t
  name: watch a table
  do: GET {csrs}?watch=true&fieldSelector=metadata.name%3D{id}t
  accept: table
- name: create for the table
  do: POST {csrs}
  body: {base: csr, set: {/metadata/name: "{id}t"}}
- events: t
  count: 1
  name: a table of an event
