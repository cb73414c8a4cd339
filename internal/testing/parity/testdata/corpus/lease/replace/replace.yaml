shows: updating a Lease requires its resourceVersion, so only one client acquires it
rows: [lease.replace, lease.rules]
steps:
- name: create
  do: POST {leases}
  save: {stored: ""}
  body: {base: lease}
- name: without a version
  do: PUT {leases}/l
  body: {base: lease, set: {/spec/holderIdentity: bob}}
- name: without a version, not really
  do: PUT {leases}/l?dryRun=All
  body: {base: lease, set: {/spec/holderIdentity: bob}}
- name: with an old version
  do: PUT {leases}/l
  body: {base: lease, set: {/metadata/resourceVersion: "1"}}
- name: with a version of 0
  do: PUT {leases}/l
  body: {base: lease, set: {/metadata/resourceVersion: "0"}}
- name: two want it
  together: 3
  do: PUT {leases}/l
  body: {base: "{stored}", set: {/spec/holderIdentity: bob}}
- name: as it is now
  do: GET {leases}/l
  save: {now: ""}
- name: with {says}
  for:
  - {says: no seconds, at: /spec/leaseDurationSeconds, value: 0}
  - {says: transitions below zero, at: /spec/leaseTransitions, value: -1}
  - {says: a finalizer that is none, at: /metadata/finalizers, value: ["a b"]}
  - {says: another name, at: /metadata/name, value: other}
  - {says: another uid, at: /metadata/uid, value: u}
  - {says: a wrong label, at: /metadata/labels, value: {-a: b}}
  - {says: a strategy, at: /spec/strategy, value: OldestEmulationVersion}
  - {says: a preferred holder, at: /spec/preferredHolder, value: bob}
  - {says: no holder, at: /spec/holderIdentity, value: null}
  do: PUT {leases}/l?dryRun=All
  body: {base: "{now}", set: {"{at}": "{value}"}}
- name: in protobuf
  do: PUT {leases}/l
  type: protobuf
  accept: protobuf
  body: {base: "{now}", remove: [/metadata/managedFields], set: {/spec/holderIdentity: carl}}
- name: without rights
  do: PUT {leases}/l
  as: bob
  body: {base: "{now}"}
# An object stored while kube-apiserver had the CoordinatedLeaderElection feature gate on.
- etcd:
    put: "/registry/leases/{ns}/coordinated"
    value: '{"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"coordinated","namespace":"{ns}","uid":"0b7f2c1e-0000-4000-8000-000000000001","creationTimestamp":"2019-01-02T03:04:05Z"},"spec":{"holderIdentity":"ada","strategy":"OldestEmulationVersion","preferredHolder":"bob"}}'
- name: a coordinated one, {says}
  for:
  - {says: as it is, body: {metadata: {labels: {a: b}}}}
  - {says: with another strategy, body: {spec: {strategy: example.com/mine}}}
  - {says: with a strategy that isn't known, body: {spec: {strategy: Frob}}}
  - {says: with a strategy that is no name, body: {spec: {strategy: "a b/c d"}}}
  - {says: with an empty strategy, body: {spec: {strategy: ""}}}
  - {says: without a preferred holder, body: {spec: {preferredHolder: null}}}
  - {says: with one again, body: {spec: {preferredHolder: carl}}}
  - {says: without a strategy, body: {spec: {strategy: null}}}
  - {says: with a strategy again, body: {spec: {strategy: OldestEmulationVersion}}}
  do: PATCH {leases}/coordinated
  type: merge
  body: "{body}"
