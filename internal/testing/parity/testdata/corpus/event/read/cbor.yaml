shows: Events and Leases in CBOR when the feature gate is on
rows: [event.read, event.groups, lease.read, content.in, content.out]
profile: cbor
steps:
- name: create, {base}
  for: &three [{at: "{events}", base: event}, {at: "{new-events}", base: new-event}, {at: "{leases}", base: lease}]
  do: POST {at}
  type: cbor
  accept: cbor
  body: {base: "{base}", set: {/metadata/name: "{base}"}}
- name: list, {base}
  for: *three
  do: GET {at}
  accept: cbor
- name: read by the other group
  do: GET {new-events}/event
  accept: cbor
- name: apply, {base}
  for: *three
  do: PATCH {at}/{base}?fieldManager=m
  type: apply-cbor
  accept: cbor
  body: {base: "{base}", set: {/metadata/name: "{base}", /metadata/labels: {a: b}}}
- name: what is stored, {of}
  for: {of: [events, leases]}
  etcd: {list: "/registry/{of}/{ns}/"}
