shows: both groups store the same object under the same key, with a TTL
rows: [event.groups, event.read]
steps:
- name: create by {at}
  for: [{at: "{events}", base: event, name: old}, {at: "{new-events}", base: new-event, name: new}]
  do: POST {at}
  body: {base: "{base}", set: {/metadata/name: "{name}"}}
- name: the keys
  etcd: {list: "/registry/events/{ns}/"}
- name: what is stored of {name}
  for: {name: [old, new]}
  etcd: {get: "/registry/events/{ns}/{name}"}
- name: "{name} is there already, {at}"
  for: [{at: "{events}", base: event, name: new}, {at: "{new-events}", base: new-event, name: old}]
  do: POST {at}
  body: {base: "{base}", set: {/metadata/name: "{name}"}}
- etcd:
    put: "/registry/events/{ns}/v1beta1"
    value: '{"apiVersion":"events.k8s.io/v1beta1","kind":"Event","metadata":{"name":"v1beta1","namespace":"{ns}","uid":"0b7f2c1e-0000-4000-8000-000000000001","creationTimestamp":"2019-01-02T03:04:05Z"},"regarding":{"kind":"Pod","namespace":"{ns}"},"note":"n","deprecatedCount":3}'
- etcd:
    put: "/registry/events/{ns}/v1"
    value: '{"apiVersion":"events.k8s.io/v1","kind":"Event","metadata":{"name":"v1","namespace":"{ns}","uid":"0b7f2c1e-0000-4000-8000-000000000001","creationTimestamp":"2019-01-02T03:04:05Z"},"regarding":{"kind":"Pod","namespace":"{ns}"},"note":"n","deprecatedCount":3}'
- name: read one that was stored as {name}, by {at}
  for: {name: [v1, v1beta1], at: ["{events}", "{new-events}"]}
  do: GET {at}/{name}
- etcd: {delete: "/registry/events/{ns}/v1beta1"}
- etcd: {delete: "/registry/events/{ns}/v1"}
