shows: PUT updates an object, or creates it if it is missing
rows: [rbac.replace, rbac.create]
steps:
- for:
  - {at: "{roles}", of: role, part: rules, value: [{verbs: [watch], apiGroups: [apps], resources: [daemonsets]}]}
  - {at: "{clusterroles}", of: clusterrole, part: rules, value: [{verbs: [watch], nonResourceURLs: [/healthz]}]}
  - {at: "{rolebindings}", of: rolebinding, part: subjects, value: [{kind: Group, name: devs}]}
  - {at: "{clusterrolebindings}", of: clusterrolebinding, part: subjects, value: [{kind: ServiceAccount, name: robot, namespace: t}]}
  steps:
  - name: "{of}: created by a PUT"
    do: PUT {at}/{id}
    save: {stored: "", rv: /metadata/resourceVersion}
    body: {base: "{of}"}
  - name: "{of}: created by a PUT with a version"
    do: PUT {at}/{id}-v
    body: {base: "{of}", set: {/metadata/name: "{id}-v", /metadata/resourceVersion: "1"}}
  - name: "{of}: created by a PUT with a uid"
    do: PUT {at}/{id}-u
    body: {base: "{of}", set: {/metadata/name: "{id}-u", /metadata/uid: u}}
  - name: "{of}: created by a PUT of another name"
    do: PUT {at}/{id}-n
    body: {base: "{of}"}
  - name: "{of}: created by a PUT, not really"
    do: PUT {at}/{id}-d?dryRun=All
    body: {base: "{of}", set: {/metadata/name: "{id}-d"}}
  - name: "{of}: the same again"
    do: PUT {at}/{id}
    body: {base: "{of}"}
  - name: "{of}: another part without a version"
    do: PUT {at}/{id}
    body: {base: "{of}", set: {"/{part}": "{value}"}}
  - name: "{of}: at the version of then"
    do: PUT {at}/{id}
    body: {base: "{stored}"}
  - name: "{of}: {says}"
    for:
    - {says: another uid, set: /metadata/uid, to: u}
    - {says: another name, set: /metadata/name, to: other}
    - {says: another namespace, set: /metadata/namespace, to: other}
    - {says: a version that is no number, set: /metadata/resourceVersion, to: abc}
    - {says: a finalizer without a domain, set: /metadata/finalizers, to: [f]}
    - {says: a creation time, set: /metadata/creationTimestamp, to: "2001-02-03T04:05:06Z"}
    do: PUT {at}/{id}
    body: {base: "{of}", set: {"{set}": "{to}"}}
  - name: "{of}: in protobuf"
    do: PUT {at}/{id}
    type: protobuf
    body: {base: "{of}"}
