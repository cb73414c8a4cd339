shows: minReadySeconds and revisionHistoryLimit are non-negative 32-bit integers
rows: [daemonset.spec, daemonset.create]
steps:
- name: "{field} {value}"
  for:
    field: [minReadySeconds, revisionHistoryLimit]
    value: [0, 1, 2147483647, 2147483648, -1, -2147483648, -2147483649, 9223372036854775807, 9223372036854775808, 1.0, 1.5, 1e2, "5", "", true, [1], null]
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{case}", "/spec/{field}": "{value}"}}
- name: both negative
  do: POST {daemonsets}
  body: {base: daemonset, set: {/spec/minReadySeconds: -1, /spec/revisionHistoryLimit: -2}}
- name: one with the defaults
  do: POST {daemonsets}
  body: {base: daemonset}
- name: "{field} is changed to {value}"
  for:
    field: [minReadySeconds, revisionHistoryLimit]
    value: [3, -1, 0, null]
  do: PATCH {daemonsets}/x
  type: merge
  body: {spec: {"{field}": "{value}"}}
