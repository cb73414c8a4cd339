shows: managedFields use the field names of the group through which each write was made
rows: [event.patch, event.groups, patch.apply, definition.fieldsv1]
steps:
- name: apply by {group}
  for:
  - {group: core, at: "{events}", base: event}
  - {group: events.k8s.io, at: "{new-events}", base: new-event}
  do: PATCH {at}/{base}?fieldManager=one
  type: apply
  body: {base: "{base}", set: {/metadata/name: "{base}"}}
- name: the same again by {group}
  for:
  - {group: core, at: "{events}", base: event}
  - {group: events.k8s.io, at: "{new-events}", base: new-event}
  do: PATCH {at}/{base}?fieldManager=one
  type: apply
  body: {base: "{base}", set: {/metadata/name: "{base}"}}
- name: another wants the same field, {says}
  for:
  - {says: by the core group, at: "{events}", v: v1, field: message, to: event, q: ""}
  - {says: by events.k8s.io, at: "{new-events}", v: events.k8s.io/v1, field: note, to: event, q: ""}
  - {says: by the core group of a new one, at: "{events}", v: v1, field: message, to: new-event, q: ""}
  - {says: by events.k8s.io of a new one, at: "{new-events}", v: events.k8s.io/v1, field: note, to: new-event, q: ""}
  - {says: by the core group by force, at: "{events}", v: v1, field: message, to: event, q: "&force=true"}
  - {says: by events.k8s.io by force, at: "{new-events}", v: events.k8s.io/v1, field: note, to: event, q: "&force=true"}
  - {says: by the core group of a new one by force, at: "{events}", v: v1, field: message, to: new-event, q: "&force=true"}
  - {says: by events.k8s.io of a new one by force, at: "{new-events}", v: events.k8s.io/v1, field: note, to: new-event, q: "&force=true"}
  do: PATCH {at}/{to}?fieldManager=two{q}
  type: apply
  body: {apiVersion: "{v}", kind: Event, "{field}": other}
- name: labels of two groups by one manager, {says}
  for:
  - {says: by the core group, at: "{events}", v: v1, labels: {a: "1", b: "1"}}
  - {says: by events.k8s.io, at: "{new-events}", v: events.k8s.io/v1, labels: {a: "1"}}
  - {says: by the core group again, at: "{events}", v: v1, labels: {b: "2"}}
  do: PATCH {at}/event?fieldManager=three
  type: apply
  body: {apiVersion: "{v}", kind: Event, metadata: {labels: "{labels}"}}
- name: an update by {says}
  for:
  - {says: the core group, at: "{events}", body: {message: u1, metadata: {labels: {u: "1"}}}}
  - {says: events.k8s.io, at: "{new-events}", body: {metadata: {labels: {u: "2"}}}}
  do: PATCH {at}/event?fieldManager=four
  type: merge
  body: "{body}"
- name: what the other group sees, {at}
  for: {at: ["{events}", "{new-events}"]}
  do: GET {at}
- name: apply with the version of the other group, {at}
  for:
  - {at: "{events}", v: events.k8s.io/v1}
  - {at: "{new-events}", v: v1}
  do: PATCH {at}/event?fieldManager=five
  type: apply
  body: {apiVersion: "{v}", kind: Event, metadata: {labels: {five: "5"}}}
- name: apply without a manager
  do: PATCH {new-events}/event
  type: apply
  body: {apiVersion: events.k8s.io/v1, kind: Event}
- name: apply of an unknown field
  do: PATCH {new-events}/event?fieldManager=six
  type: apply
  body: {apiVersion: events.k8s.io/v1, kind: Event, message: m}
- name: apply creates what is wrong
  do: PATCH {new-events}/wrong?fieldManager=one
  type: apply
  body: {apiVersion: events.k8s.io/v1, kind: Event, note: n}
- name: managers of both groups, written by hand
  do: PATCH {events}/event?fieldManager=seven
  type: merge
  body:
    metadata:
      managedFields:
      - {manager: a, operation: Update, apiVersion: events.k8s.io/v1, time: "2021-01-01T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:note": {}}}
      - {manager: b, operation: Apply, apiVersion: v1, time: "2021-01-01T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:reason": {}}}
      - {manager: c, operation: Update, apiVersion: events.k8s.io/v1beta1, time: "2021-01-01T00:00:00Z", fieldsType: FieldsV1, fieldsV1: {"f:reason": {}}}
- name: apply to a field of the one written by hand
  do: PATCH {events}/event?fieldManager=eight
  type: apply
  body: {apiVersion: v1, kind: Event, message: eight, reason: eight}
- name: apply creates with another's namespace
  do: PATCH {events}/elsewhere?fieldManager=one
  type: apply
  body: {apiVersion: v1, kind: Event, involvedObject: {namespace: other}}
