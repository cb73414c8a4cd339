shows: exactly one of maxSurge and maxUnavailable is not zero
rows: [daemonset.strategy, daemonset.create, daemonset.patch]
report: 14
steps:
- name: create with {says}
  for:
  - {says: both zero, rolling: {maxSurge: 0, maxUnavailable: 0}}
  - {says: both zero per cent, rolling: {maxSurge: 0%, maxUnavailable: 0%}}
  - {says: zero and zero per cent, rolling: {maxSurge: 0, maxUnavailable: 0%}}
  - {says: zero unavailable alone, rolling: {maxUnavailable: 0}}
  - {says: a surge beside the default, rolling: {maxSurge: 1}}
  - {says: a surge beside null, rolling: {maxSurge: 1, maxUnavailable: null}}
  - {says: both one, rolling: {maxSurge: 1, maxUnavailable: 1}}
  - {says: both some per cent, rolling: {maxSurge: 10%, maxUnavailable: 20%}}
  - {says: a surge in per cent, rolling: {maxSurge: 10%, maxUnavailable: 0}}
  - {says: a surge in per cent and zero per cent, rolling: {maxSurge: 10%, maxUnavailable: 0%}}
  - {says: zero per cent surge, rolling: {maxSurge: 0%, maxUnavailable: 1}}
  - {says: all wrong, rolling: {maxSurge: -1, maxUnavailable: 101%}}
  - {says: both above the whole, rolling: {maxSurge: 200%, maxUnavailable: 200%}}
  - {says: both no percentage, rolling: {maxSurge: a, maxUnavailable: b}}
  - {says: an object for the surge, rolling: {maxSurge: {a: b}, maxUnavailable: 0}}
  - {says: an unknown field, rolling: {partition: 1}}
  - {says: a list, rolling: []}
  - {says: a string, rolling: fast}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{case}", /spec/updateStrategy/rollingUpdate: "{rolling}"}}
- name: one with the defaults
  do: POST {daemonsets}
  body: {base: daemonset}
- name: strategic patch with {says}
  for:
  - {says: a surge alone, rolling: {maxSurge: 25%}}
  - {says: a surge and zero unavailable, rolling: {maxSurge: 25%, maxUnavailable: 0}}
  - {says: unavailable of null, rolling: {maxUnavailable: null}}
  - {says: unavailable of null and no surge, rolling: {maxUnavailable: null, maxSurge: null}}
  do: PATCH {daemonsets}/x
  type: strategic
  body: {spec: {updateStrategy: {rollingUpdate: "{rolling}"}}}
