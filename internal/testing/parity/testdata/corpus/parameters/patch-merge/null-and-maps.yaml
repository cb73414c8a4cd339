shows: in a merge patch, null removes a field, maps are merged, and lists are replaced
rows: [patch.merge]
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/annotations: {a: "1", b: "2"}, /spec/template/spec/nodeSelector: {disk: ssd, zone: a}, /spec/template/spec/tolerations: [{key: k, operator: Exists}]}}
- name: "{says}"
  for:
  - {says: one annotation, patch: {metadata: {annotations: {c: "3"}}}}
  - {says: null for one, patch: {metadata: {annotations: {a: null}}}}
  - {says: null for one that isn't there, patch: {metadata: {annotations: {zz: null}}}}
  - {says: a new map that holds null, patch: {spec: {template: {metadata: {annotations: {a: null, d: "4"}}}}}}
  - {says: an empty map changes nothing, patch: {spec: {template: {spec: {nodeSelector: {}}}}}}
  - {says: null for a map, patch: {spec: {template: {spec: {nodeSelector: null}}}}}
  - {says: a list replaces, patch: {spec: {template: {spec: {tolerations: [{operator: Exists}]}}}}}
  - {says: an empty list, patch: {spec: {template: {spec: {tolerations: []}}}}}
  - {says: a default comes back, patch: {spec: {revisionHistoryLimit: null, template: {spec: {dnsPolicy: null, restartPolicy: null}}}}}
  - {says: the whole template of null, patch: {spec: {template: null}}}
  do: PATCH {daemonsets}/x
  type: merge
  body: "{patch}"
