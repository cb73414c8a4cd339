shows: a body's kind and apiVersion must match the path or be omitted
rows: [content.in]
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: "{says}"
  for:
  - {says: no kind, v: apps/v1, k: ""}
  - {says: no version, v: "", k: DaemonSet}
  - {says: neither, v: "", k: ""}
  - {says: the internal version, v: apps/__internal, k: DaemonSet}
  - {says: an internal version without a group, v: __internal, k: DaemonSet}
  - {says: an older version, v: apps/v1beta2, k: DaemonSet}
  - {says: a version that never was, v: apps/v9, k: DaemonSet}
  - {says: another group, v: extensions/v1beta1, k: DaemonSet}
  - {says: a group that never was, v: example.com/v1, k: DaemonSet}
  - {says: only the version, v: v1, k: DaemonSet}
  - {says: a version with two slashes, v: a/b/c, k: DaemonSet}
  - {says: a group without version, v: apps/, k: DaemonSet}
  - {says: a kind in small letters, v: apps/v1, k: daemonset}
  - {says: a kind that never was, v: apps/v1, k: Frob}
  - {says: a kind that isn't served here, v: apps/v1, k: Deployment}
  - {says: another kind that is, v: apps/v1, k: ControllerRevision}
  - {says: a namespace, v: v1, k: Namespace}
  - {says: the list, v: apps/v1, k: DaemonSetList}
  - {says: a List, v: v1, k: List}
  - {says: a Status, v: v1, k: Status}
  - {says: metadata only, v: meta.k8s.io/v1, k: PartialObjectMetadata}
  - {says: options, v: apps/v1, k: DeleteOptions}
  - {says: an event of a watch, v: apps/v1, k: WatchEvent}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/metadata/name: y, /apiVersion: "{v}", /kind: "{k}"}}
- name: a CSR, {says}
  for:
  - {says: of v1beta1, v: certificates.k8s.io/v1beta1, k: CertificateSigningRequest}
  - {says: of the internal version, v: certificates.k8s.io/__internal, k: CertificateSigningRequest}
  - {says: as its list, v: certificates.k8s.io/v1, k: CertificateSigningRequestList}
  - {says: as a DaemonSet, v: apps/v1, k: DaemonSet}
  - {says: as a bundle, v: certificates.k8s.io/v1beta1, k: ClusterTrustBundle}
  do: POST {csrs}?dryRun=All
  body: {base: csr, set: {/apiVersion: "{v}", /kind: "{k}"}}
- name: a replacement, {says}
  for:
  - {says: of an older version, at: /x, v: apps/v1beta2, k: DaemonSet}
  - {says: of no kind, at: /x, v: apps/v1, k: ""}
  - {says: by the list, at: /x, v: apps/v1, k: DaemonSetList}
  - {says: of the status by another kind, at: /x/status, v: apps/v1, k: Deployment}
  - {says: of the status by a namespace, at: /x/status, v: v1, k: Namespace}
  do: PUT {daemonsets}{at}?dryRun=All
  body: {base: daemonset, set: {/apiVersion: "{v}", /kind: "{k}"}}
- name: a list with objects
  do: POST {daemonsets}
  raw: '{"apiVersion":"apps/v1","kind":"DaemonSetList","items":[{"metadata":{"name":"y"}}]}'
- name: options of a deletion of another kind, {says}
  for:
  - {says: a DaemonSet, raw: '{"apiVersion":"apps/v1","kind":"DaemonSet"}'}
  - {says: options of the group, raw: '{"apiVersion":"apps/v1","kind":"DeleteOptions","dryRun":["All"]}'}
  - {says: options of another group, raw: '{"apiVersion":"certificates.k8s.io/v1","kind":"DeleteOptions","dryRun":["All"]}'}
  - {says: options of a group that never was, raw: '{"apiVersion":"example.com/v1","kind":"DeleteOptions","dryRun":["All"]}'}
  - {says: options of no version, raw: '{"kind":"DeleteOptions","dryRun":["All"]}'}
  do: DELETE {daemonsets}/x
  raw: "{raw}"
