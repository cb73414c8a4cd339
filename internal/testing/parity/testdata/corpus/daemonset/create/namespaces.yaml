shows: the namespace must exist and must not be terminating
rows: [daemonset.create, controllerrevision]
steps:
- name: a DaemonSet in a namespace that {says}
  for: &where
  - {says: isn't there, in: "{id}-none"}
  - {says: has a bad name, in: A_b}
  do: POST /apis/apps/v1/namespaces/{in}/daemonsets
  body: {base: daemonset}
- name: a ControllerRevision in a namespace that {says}
  for: *where
  do: POST /apis/apps/v1/namespaces/{in}/controllerrevisions
  body: {base: controllerrevision}
- name: a DaemonSet that names the missing namespace
  do: POST /apis/apps/v1/namespaces/{id}-none/daemonsets
  body: {base: daemonset, set: {/metadata/namespace: "{id}-none"}}
- name: not really, in a namespace that isn't there
  do: POST /apis/apps/v1/namespaces/{id}-none/daemonsets?dryRun=All
  body: {base: daemonset}
- name: one that is wrong, in a namespace that isn't there
  do: POST /apis/apps/v1/namespaces/{id}-none/daemonsets
  body: {base: daemonset, set: {/spec/minReadySeconds: -1}}
- name: apply in a namespace that isn't there
  do: PATCH /apis/apps/v1/namespaces/{id}-none/daemonsets/x?fieldManager=m
  type: apply
  body: {base: daemonset}
- name: read in a namespace that isn't there
  do: GET /apis/apps/v1/namespaces/{id}-none/daemonsets/x
- name: list in a namespace that isn't there
  do: GET /apis/apps/v1/namespaces/{id}-none/daemonsets
- name: replace in a namespace that isn't there
  do: PUT /apis/apps/v1/namespaces/{id}-none/daemonsets/x
  body: {base: daemonset}
- name: patch in a namespace that isn't there
  do: PATCH /apis/apps/v1/namespaces/{id}-none/daemonsets/x
  type: merge
  body: {metadata: {labels: {a: b}}}
- name: delete in a namespace that isn't there
  do: DELETE /apis/apps/v1/namespaces/{id}-none/daemonsets/x
- name: delete many in a namespace that isn't there
  do: DELETE /apis/apps/v1/namespaces/{id}-none/daemonsets
- name: a namespace with a finalizer
  do: POST {namespaces}
  only: [/kind, /metadata/name]
  body: {base: namespace, set: {/metadata/name: "{id}-going", /metadata/finalizers: [example.com/hold]}}
- name: it goes
  do: DELETE {namespaces}/{id}-going
  only: [/kind, /metadata/name]
# In aggregated mode, Pinnace sees the namespace change after a short delay.
- do: POST /apis/apps/v1/namespaces/{id}-going/daemonsets?dryRun=All
  body: {base: daemonset}
  until: {code: 403, contains: being terminated}
- name: a DaemonSet in a namespace that goes
  do: POST /apis/apps/v1/namespaces/{id}-going/daemonsets
  body: {base: daemonset}
- name: a DaemonSet with a generated name in a namespace that goes
  do: POST /apis/apps/v1/namespaces/{id}-going/daemonsets
  body: {base: daemonset, remove: [/metadata/name], set: {/metadata/generateName: g-}}
- name: not really, in a namespace that goes
  do: POST /apis/apps/v1/namespaces/{id}-going/daemonsets?dryRun=All
  body: {base: daemonset}
- name: apply in a namespace that goes
  do: PATCH /apis/apps/v1/namespaces/{id}-going/daemonsets/x?fieldManager=m
  type: apply
  body: {base: daemonset}
- name: a ControllerRevision in a namespace that goes
  do: POST /apis/apps/v1/namespaces/{id}-going/controllerrevisions
  body: {base: controllerrevision}
- name: the finalizer goes
  do: PATCH {namespaces}/{id}-going
  type: merge
  only: [/kind, /metadata/name]
  body: {metadata: {finalizers: null}}
