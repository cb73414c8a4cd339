shows: the strategy type is RollingUpdate or OnDelete, and only RollingUpdate is validated further
rows: [daemonset.strategy]
steps:
- name: the strategy {says}
  for:
  - {says: RollingUpdate, value: {type: RollingUpdate}}
  - {says: OnDelete, value: {type: OnDelete}}
  - {says: Recreate, value: {type: Recreate}}
  - {says: in small letters, value: {type: rollingupdate}}
  - {says: Recreate with a rolling update, value: {type: Recreate, rollingUpdate: {maxUnavailable: 150%}}}
  - {says: a number, value: {type: 5}}
  - {says: with an unknown field, value: {kind: OnDelete}}
  - {says: a text, value: OnDelete}
  - {says: OnDelete with numbers that would be refused, value: {type: OnDelete, rollingUpdate: {maxUnavailable: 0, maxSurge: 0}}}
  - {says: OnDelete with text that would be refused, value: {type: OnDelete, rollingUpdate: {maxUnavailable: half}}}
  - {says: OnDelete with a wrong type, value: {type: OnDelete, rollingUpdate: {maxUnavailable: true}}}
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "{case}", /spec/updateStrategy: "{value}"}}
- name: from OnDelete to {says}
  for:
  - {says: RollingUpdate, value: {type: RollingUpdate}}
  - {says: null, value: null}
  - {says: a type of null, value: {type: null}}
  - {says: Recreate, value: {type: Recreate}}
  do: PATCH {daemonsets}/c2
  type: merge
  body: {spec: {updateStrategy: "{value}"}}
