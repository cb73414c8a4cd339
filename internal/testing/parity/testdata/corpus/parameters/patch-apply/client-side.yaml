shows: migration from client-side to server-side apply, at the API level
rows: [patch.apply, definition.fieldsv1]
report: 113
steps:
- name: kubectl create
  do: POST {daemonsets}?fieldManager=kubectl-create
  body: {base: daemonset}
- pause: 1100ms
- name: kubectl apply
  do: PATCH {daemonsets}/x?fieldManager=kubectl-client-side-apply
  type: strategic
  save: {rv: /metadata/resourceVersion}
  body: {metadata: {annotations: {kubectl.kubernetes.io/last-applied-configuration: "{\"apiVersion\":\"apps/v1\",\"kind\":\"DaemonSet\",\"metadata\":{\"annotations\":{},\"labels\":{\"app\":\"x\"},\"name\":\"x\"},\"spec\":{\"minReadySeconds\":3}}\n"}}, spec: {minReadySeconds: 3}}
- name: the version is tested before managers change
  do: PATCH {daemonsets}/x
  type: json-patch
  body: [{op: replace, path: /metadata/managedFields, value: [{manager: kubectl, operation: Apply, apiVersion: apps/v1, time: "2021-01-01T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:minReadySeconds": {}}}}]}, {op: replace, path: /metadata/resourceVersion, value: "1"}]
- name: managers change
  do: PATCH {daemonsets}/x
  type: json-patch
  body: [{op: replace, path: /metadata/managedFields, value: [{manager: kubectl, operation: Apply, apiVersion: apps/v1, time: "2021-01-01T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:metadata": {"f:annotations": {"f:kubectl.kubernetes.io/last-applied-configuration": {}}}, "f:spec": {"f:minReadySeconds": {}}}}, {manager: kubectl-create, operation: Update, apiVersion: apps/v1, time: "2021-01-01T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:revisionHistoryLimit": {}}}}]}, {op: replace, path: /metadata/resourceVersion, value: "{rv}"}]
- name: kubectl apply on the server's side
  do: PATCH {daemonsets}/x?fieldManager=kubectl
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {minReadySeconds: 4}}
- name: kubectl in the way of kubectl-create
  do: PATCH {daemonsets}/x?fieldManager=kubectl
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: x}, spec: {revisionHistoryLimit: 4}}
- name: kubectl apply on the server's side first
  do: PATCH {daemonsets}/y?fieldManager=kubectl
  type: apply
  body: {base: daemonset, set: {/metadata/name: y, /metadata/annotations: {kubectl.kubernetes.io/last-applied-configuration: "{}"}}}
- name: the annotation of the client's side follows the server's
  do: PATCH {daemonsets}/y?fieldManager=kubectl
  type: apply
  body: {base: daemonset, set: {/metadata/name: y, /spec/minReadySeconds: 5, /metadata/annotations: {kubectl.kubernetes.io/last-applied-configuration: "{}"}}}
- name: the annotation is one of another manager
  do: PATCH {daemonsets}/y?fieldManager=other
  type: apply
  body: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: y}, spec: {minReadySeconds: 5}}
