shows: an update needs no resourceVersion, but a resourceVersion or UID that is sent must match
rows: [daemonset.replace]
report: 53
steps:
- name: create
  do: POST {daemonsets}
  save: {stored: "", uid: /metadata/uid}
  body: {base: daemonset}
- name: a replacement with no resourceVersion
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/annotations/n: "a replacement with no resourceVersion"}}
- name: a replacement with {says}
  for:
  - {says: resourceVersion 1, at: /metadata/resourceVersion, value: "1"}
  - {says: resourceVersion 0, at: /metadata/resourceVersion, value: "0"}
  - {says: an empty resourceVersion, at: /metadata/resourceVersion, value: ""}
  - {says: a resourceVersion that is no number, at: /metadata/resourceVersion, value: abc}
  - {says: a resourceVersion of the future, at: /metadata/resourceVersion, value: "99999999"}
  - {says: another uid, at: /metadata/uid, value: nope}
  - {says: no creationTimestamp, at: /metadata/creationTimestamp, value: null}
  - {says: another creationTimestamp, at: /metadata/creationTimestamp, value: "2001-02-03T04:05:06Z"}
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/annotations/n: "{says}", "{at}": "{value}"}}
- name: a replacement with a deletionTimestamp
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/annotations/n: "a replacement with a deletionTimestamp", /metadata/deletionTimestamp: "2001-02-03T04:05:06Z", /metadata/deletionGracePeriodSeconds: 5}}
- name: a replacement with {says}
  for:
  - {says: another name, at: /metadata/name, value: y}
  - {says: an empty name, at: /metadata/name, value: ""}
  - {says: a generateName, at: /metadata/generateName, value: g-}
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/annotations/n: "{says}", "{at}": "{value}"}}
- name: a replacement with a generateName and no name
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/annotations/n: "a replacement with a generateName and no name", /metadata/name: "", /metadata/generateName: g-}}
- name: a replacement with {says}
  for:
  - {says: another namespace, at: /metadata/namespace, value: other}
  - {says: its namespace, at: /metadata/namespace, value: "{ns}"}
  - {says: the kind of another, at: /kind, value: Deployment}
  - {says: a version that never was, at: /apiVersion, value: apps/v2}
  - {says: an old version, at: /apiVersion, value: apps/v1beta2}
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/annotations/n: "{says}", "{at}": "{value}"}}
- name: a replacement with neither kind nor version
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/annotations/n: "a replacement with neither kind nor version", /apiVersion: "", /kind: ""}}
- name: a replacement with a selfLink and generation
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/annotations/n: "a replacement with a selfLink and generation", /metadata/selfLink: /x, /metadata/generation: 99}}
- name: a replacement with {says}
  for:
  - {says: empty managedFields, at: /metadata/managedFields, value: []}
  - {says: a managedFields entry of nothing, at: /metadata/managedFields, value: [{}]}
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/annotations/n: "{says}", "{at}": "{value}"}}
- name: its uid
  do: PUT {daemonsets}/x
  body: {base: daemonset, set: {/metadata/annotations/n: "its uid", /metadata/uid: "{uid}"}}
- name: one that isn't there
  do: PUT {daemonsets}/nope
  body: {base: daemonset, set: {/metadata/annotations/n: "one that isn't there", /metadata/name: nope}}
- name: one that isn't there, with a uid
  do: PUT {daemonsets}/nope
  body: {base: daemonset, set: {/metadata/annotations/n: "one that isn't there, with a uid", /metadata/name: nope, /metadata/uid: "{uid}"}}
- name: as it was stored, at the version of then
  do: PUT {daemonsets}/x
  body: {base: "{stored}", set: {/metadata/annotations/n: "as it was stored, at the version of then"}}
- name: as it was stored, at any version, not really
  do: PUT {daemonsets}/x?dryRun=All
  body: {base: "{stored}", remove: [/metadata/resourceVersion], set: {/metadata/annotations/n: "as it was stored, at any version, not really"}}
