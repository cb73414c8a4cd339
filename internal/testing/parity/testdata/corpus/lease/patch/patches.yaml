shows: every patch type, and field ownership with apply
rows: [lease.patch, patch.merge, patch.strategic, patch.json, patch.apply]
steps:
- name: create
  do: POST {leases}
  body: {base: lease}
- name: "{type}, {says}"
  for:
    type: [merge, strategic]
    what:
    - {says: another holder, body: {spec: {holderIdentity: bob}}}
    - {says: no holder, body: {spec: {holderIdentity: null}}}
    - {says: no seconds, body: {spec: {leaseDurationSeconds: 0}}}
    - {says: a strategy, body: {spec: {strategy: Frob, preferredHolder: x}}}
    - {says: another name, body: {metadata: {name: x}}}
    - {says: an old version, body: {metadata: {resourceVersion: "1"}}}
    - {says: nothing, body: {}}
  do: PATCH {leases}/l
  type: "{type}"
  body: "{body}"
- name: JSON patch of {path}
  for: [{path: /spec/holderIdentity, value: j}, {path: /nope/nope, value: j}]
  do: PATCH {leases}/l
  type: json-patch
  body: [{op: add, path: "{path}", value: "{value}"}]
- name: apply by {who}{q}
  for:
  - {who: one, q: "", holder: one}
  - {who: one, q: "&force=true", holder: one}
  - {who: two, q: "", holder: two}
  - {who: two, q: "&force=true", holder: two}
  do: PATCH {leases}/l?fieldManager={who}{q}
  type: apply
  body: {base: lease, remove: [/spec/acquireTime, /spec/renewTime], set: {/spec/holderIdentity: "{holder}"}}
- name: apply of a new one
  do: PATCH {leases}/new?fieldManager=one
  type: apply
  body: {base: lease, set: {/metadata/name: new}}
- name: apply of a new one with a strategy
  do: PATCH {leases}/coordinated?fieldManager=one
  type: apply
  body: {base: lease, set: {/metadata/name: coordinated, /spec/strategy: OldestEmulationVersion}}
- name: the internal version, {says}
  for:
  - {says: with a name, body: {name: l, namespace: "{ns}"}}
  - {says: with a spec, body: {name: l, namespace: "{ns}", Spec: {HolderIdentity: i, LeaseDurationSeconds: 3, RenewTime: "2026-01-02T03:04:06.000000Z"}}}
  - {says: with a wrong type, body: {name: l, Spec: {LeaseDurationSeconds: x}}}
  do: PATCH {leases}/l
  type: merge
  body: {base: "{body}", set: {/apiVersion: coordination.k8s.io/__internal}}
- name: a patch of one that isn't there
  do: PATCH {leases}/none
  type: merge
  body: {}
