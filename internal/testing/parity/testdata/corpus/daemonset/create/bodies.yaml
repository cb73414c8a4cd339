shows: bodies that are not a DaemonSet of this version are rejected
rows: [daemonset.create, content.in]
steps:
- name: the text {says}
  for:
  - {says: is empty, text: ""}
  - {says: is null, text: "null"}
  - {says: is an empty object, text: "{}"}
  - {says: is an empty list, text: "[]"}
  - {says: is a string, text: '"x"'}
  - {says: is a number, text: "5"}
  - {says: ends early, text: '{"kind":"DaemonSet",'}
  - {says: is two objects, text: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"two"}}{}'}
  - {says: has nothing but a name, text: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"bare"}}'}
  - {says: has a spec of null, text: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"bare"},"spec":null}'}
  - {says: has a spec that is a list, text: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":{"name":"bare"},"spec":[]}'}
  - {says: has metadata that is a string, text: '{"kind":"DaemonSet","apiVersion":"apps/v1","metadata":"bare"}'}
  - {says: has no metadata, text: '{"kind":"DaemonSet","apiVersion":"apps/v1","spec":{"selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}}'}
  do: POST {daemonsets}
  raw: "{text}"
- name: kind and version, neither
  do: POST {daemonsets}
  body: {base: daemonset, remove: [/kind, /apiVersion], set: {/metadata/name: b1}}
- name: kind and version, no kind
  do: POST {daemonsets}
  body: {base: daemonset, remove: [/kind], set: {/metadata/name: b2}}
- name: kind and version, no version
  do: POST {daemonsets}
  body: {base: daemonset, remove: [/apiVersion], set: {/metadata/name: b3}}
- name: kind and version, {says}
  for:
  - {says: another kind, at: /kind, value: Deployment}
  - {says: another kind that is served, at: /kind, value: ControllerRevision}
  - {says: a list, at: /kind, value: DaemonSetList}
  - {says: the kind in small letters, at: /kind, value: daemonset}
  - {says: an old version, at: /apiVersion, value: apps/v1beta2}
  - {says: a group of old, at: /apiVersion, value: extensions/v1beta1}
  - {says: a version that never was, at: /apiVersion, value: apps/v9}
  - {says: a version without a group, at: /apiVersion, value: v1}
  - {says: a version with two slashes, at: /apiVersion, value: a/b/c}
  - {says: a number for the kind, at: /kind, value: 5}
  do: POST {daemonsets}
  body: {base: daemonset, set: {"{at}": "{value}"}}
