shows: apply creates a missing object if the configuration is complete
rows: [patch.apply]
steps:
- name: "{says}"
  for:
  - {says: a whole one, query: "", at: /spec/minReadySeconds, value: 1}
  - {says: no selector, query: "", at: /spec/selector, value: null}
  - {says: no spec, query: "", at: /spec, value: null}
  - {says: a label that is wrong, query: "", at: /metadata/labels, value: {"a b": c}}
  - {says: nothing written on a dry run, query: "&dryRun=All", at: /spec/minReadySeconds, value: 1}
  - {says: by force, query: "&force=true", at: /spec/minReadySeconds, value: 1}
  - {says: quantities in another form, query: "", at: /spec/template/spec/containers/0/resources, value: {limits: {cpu: "1.50", memory: 1.5Gi}, requests: {cpu: 0.5}}}
  - {says: a generation, query: "", at: /metadata/generation, value: 9}
  - {says: a time of creation and of deletion, query: "", at: /metadata, value: {name: new-c9, creationTimestamp: "2020-01-01T00:00:00Z", deletionTimestamp: "2020-01-01T00:00:00Z"}}
  - {says: a finalizer and an owner, query: "", at: /metadata, value: {name: new-c10, finalizers: [a.io/a], ownerReferences: [{apiVersion: v1, kind: Pod, name: p, uid: u}]}}
  do: PATCH {daemonsets}/new-{case}?fieldManager=m{query}
  type: apply
  body: {base: daemonset, set: {/metadata/name: "new-{case}", "{at}": "{value}"}}
- name: what the dry run made
  do: GET {daemonsets}/new-c5
- name: in a namespace that isn't there
  do: PATCH /apis/apps/v1/namespaces/{ns}-missing/daemonsets/x?fieldManager=m
  type: apply
  body: {base: daemonset}
- name: a CSR, {says}
  for:
  - {says: no request, at: /spec/request, value: null}
  - {says: a status, at: /status, value: {conditions: [{type: Approved, status: "True"}]}}
  - {says: a user of its own, at: /spec/username, value: me}
  - {says: groups of its own, at: /spec/groups, value: [mine, yours]}
  - {says: usages twice, at: /spec/usages, value: [client auth, client auth]}
  - {says: an unknown field, at: /spec/frob, value: 1}
  do: PATCH {csrs}/{id}-{case}?fieldManager=m
  type: apply
  body: {base: csr, set: {/metadata/name: "{id}-{case}", "{at}": "{value}"}}
