shows: Lease validation on create by POST and by PUT
rows: [lease.create, lease.rules, content.in]
steps:
- name: create, {says}
  for:
  - {says: as it is, at: /spec/holderIdentity, value: ada}
  - {says: with nothing in its spec, at: /spec, value: {}}
  - {says: with a spec of null, at: /spec, value: null}
  - {says: with an empty holder, at: /spec/holderIdentity, value: ""}
  - {says: with a long holder, at: /spec/holderIdentity, value: "{repeat:2000:h}"}
  - {says: of no seconds, at: /spec/leaseDurationSeconds, value: 0}
  - {says: of seconds below zero, at: /spec/leaseDurationSeconds, value: -1}
  - {says: of seconds that are a text, at: /spec/leaseDurationSeconds, value: "15"}
  - {says: of half a second, at: /spec/leaseDurationSeconds, value: 0.5}
  - {says: of more seconds than there are, at: /spec/leaseDurationSeconds, value: 2147483648}
  - {says: with transitions below zero, at: /spec/leaseTransitions, value: -1}
  - {says: with no transitions, at: /spec/leaseTransitions, value: 0}
  - {says: renewed before it was acquired, at: /spec/renewTime, value: "2020-01-02T03:04:05.000000Z"}
  - {says: renewed in nanoseconds, at: /spec/renewTime, value: "2026-01-02T03:04:05.123456789Z"}
  - {says: renewed at zero, at: /spec/renewTime, value: "0001-01-01T00:00:00Z"}
  - {says: renewed at a word, at: /spec/renewTime, value: soon}
  - {says: with a strategy, at: /spec/strategy, value: OldestEmulationVersion}
  - {says: with an unknown strategy, at: /spec/strategy, value: Frob}
  - {says: with an empty strategy, at: /spec/strategy, value: ""}
  - {says: with a preferred holder, at: /spec/preferredHolder, value: bob}
  - {says: with an unknown field, at: /spec/frob, value: 1}
  - {says: with a finalizer without a domain, at: /metadata/finalizers, value: [f]}
  - {says: with a finalizer that is none, at: /metadata/finalizers, value: ["a b"]}
  - {says: with a label that is none, at: /metadata/labels, value: {-a: b}}
  - {says: with a name in capitals, at: /metadata/name, value: A_b}
  - {says: with a long name, at: /metadata/name, value: "{repeat:254:n}"}
  - {says: with an empty name, at: /metadata/name, value: ""}
  - {says: in another namespace, at: /metadata/namespace, value: other}
  - {says: of another kind, at: /kind, value: LeaseCandidate}
  - {says: of v1beta1, at: /apiVersion, value: coordination.k8s.io/v1beta1}
  - {says: of v1alpha2, at: /apiVersion, value: coordination.k8s.io/v1alpha2}
  - {says: of the internal version, at: /apiVersion, value: coordination.k8s.io/__internal}
  do: POST {leases}
  body: {base: lease, set: {/metadata/name: "{case}", "{at}": "{value}"}}
- name: all mistakes at once
  do: POST {leases}
  body: {base: lease, set: {/metadata/name: A_b, /metadata/finalizers: ["a b"], /spec: {leaseDurationSeconds: 0, leaseTransitions: -1, strategy: Frob, preferredHolder: bob}}}
- name: with a generated name
  do: POST {leases}
  body: {base: lease, remove: [/metadata/name], set: {/metadata/generateName: l-}}
- name: the name again
  do: POST {leases}
  body: {base: lease, set: {/metadata/name: c1}}
- name: as {type}
  for: {type: [json, yaml, protobuf, cbor]}
  do: POST {leases}
  type: "{type}"
  body: {base: lease, set: {/metadata/name: "{type}"}}
- name: an unknown field, {validation}
  for: {validation: [Strict, Warn, Ignore]}
  do: POST {leases}?dryRun=All&fieldValidation={validation}
  body: {base: lease, set: {/spec/frob: 1}}
- name: a PUT, {says}
  for:
  - {says: that creates, at: /spec/holderIdentity, value: ada}
  - {says: with a version, at: /metadata/resourceVersion, value: "1"}
  - {says: with a uid, at: /metadata/uid, value: u}
  - {says: with another name, at: /metadata/name, value: other}
  - {says: with a mistake, at: /spec/leaseDurationSeconds, value: 0}
  do: PUT {leases}/put-{case}
  body: {base: lease, set: {/metadata/name: "put-{case}", "{at}": "{value}"}}
- name: in a namespace that isn't there
  do: POST /apis/coordination.k8s.io/v1/namespaces/{id}-none/leases
  body: {base: lease}
- name: in all namespaces
  do: POST {all-leases}
  body: {base: lease}
- name: without rights
  do: POST {leases}
  as: bob
  body: {base: lease}
