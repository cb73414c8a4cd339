shows: which ObjectMeta fields clients can set, and how they are validated
rows: [definition.meta]
steps:
- name: create a {kind}, {says}
  for:
    of:
    - {kind: daemonset, to: "{daemonsets}"}
    - {kind: csr, to: "{csrs}"}
    how:
    - {says: annotations that aren't texts, at: annotations, value: {a: 1}}
    - {says: an annotation without a name, at: annotations, value: {"": x}}
    - {says: an annotation with a bad name, at: annotations, value: {"a b": x}}
    - {says: a key in capitals, at: annotations, value: {Example.COM/A: x}}
    - {says: an annotation of 256 KiB, at: annotations, value: {a: "{repeat:262144:x}"}}
    - {says: labels that aren't texts, at: labels, value: {a: true}}
    - {says: a label without a value, at: labels, value: {a: ""}}
    - {says: a label of null, at: labels, value: {a: null}}
    - {says: a finalizer without a domain, at: finalizers, value: [frob]}
    - {says: the finalizer of orphans, at: finalizers, value: [orphan]}
    - {says: two finalizers that contradict, at: finalizers, value: [orphan, foregroundDeletion]}
    - {says: a finalizer twice, at: finalizers, value: [a.b/c, a.b/c]}
    - {says: an owner without a uid, at: ownerReferences, value: [{apiVersion: v1, kind: Frob, name: f, uid: ""}]}
    - {says: an owner without a version, at: ownerReferences, value: [{apiVersion: "", kind: Frob, name: f, uid: u}]}
    - {says: an Event as owner, at: ownerReferences, value: [{apiVersion: v1, kind: Event, name: f, uid: u}]}
    - {says: two controllers, at: ownerReferences, value: [{apiVersion: v1, kind: A, name: f, uid: u, controller: true}, {apiVersion: v1, kind: B, name: g, uid: v, controller: true}]}
    - {says: an owner twice, at: ownerReferences, value: [{apiVersion: v1, kind: A, name: f, uid: u}, {apiVersion: v1, kind: A, name: f, uid: u}]}
    - {says: a uid, at: uid, value: mine}
    - {says: a version, at: resourceVersion, value: "1"}
    - {says: version 0, at: resourceVersion, value: "0"}
    - {says: a generation, at: generation, value: 7}
    - {says: a time of creation, at: creationTimestamp, value: "2020-01-02T03:04:05Z"}
    - {says: a time of creation that is none, at: creationTimestamp, value: yesterday}
    - {says: a time of deletion, at: deletionTimestamp, value: "2020-01-02T03:04:05Z"}
    - {says: a grace period of deletion, at: deletionGracePeriodSeconds, value: 5}
    - {says: a self link, at: selfLink, value: /frob}
    - {says: a cluster, at: clusterName, value: c}
    - {says: a namespace, at: namespace, value: other}
    - {says: the default namespace, at: namespace, value: default}
    - {says: a name and a prefix, at: generateName, value: g-}
    - {says: managed fields of nobody, at: managedFields, value: [{manager: me}]}
    - {says: managed fields that are empty, at: managedFields, value: [{}]}
    - {says: a name of a number, at: name, value: 7}
    - {says: a name with a slash, at: name, value: a/b}
    - {says: a name with a percent sign, at: name, value: a%b}
    - {says: a name of a dot, at: name, value: "."}
    - {says: a name of 254 characters, at: name, value: "{repeat:254:n}"}
    - {says: a name in capitals, at: name, value: ABC}
  do: POST {to}?dryRun=All
  body: {base: "./{kind}", set: {"/metadata/{at}": "{value}"}}
- name: create a {kind} whose metadata is {says}
  for:
    of:
    - {kind: daemonset, to: "{daemonsets}"}
    - {kind: csr, to: "{csrs}"}
    how: [{says: "null", value: null}, {says: a text, value: x}, {says: a list, value: []}, {says: empty, value: {}}]
  do: POST {to}?dryRun=All
  body: {base: "./{kind}", set: {/metadata: "{value}"}}
