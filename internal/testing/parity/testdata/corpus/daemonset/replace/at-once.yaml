shows: only one of five concurrent updates from the same resource version succeeds
rows: [daemonset.replace, daemonset.patch, daemonset.delete]
steps:
- name: create
  do: POST {daemonsets}
  save: {stored: ""}
  body: {base: daemonset}
- name: replace five times
  do: PUT {daemonsets}/x
  together: 5
  body: {base: "{stored}", set: {/spec/minReadySeconds: 7}}
- name: replace the status five times, without a version
  do: PUT {daemonsets}/x/status
  together: 5
  only: [/status, /metadata/generation]
  body: {base: daemonset, set: {/status: {numberReady: 3}}}
- pause: 1100ms
- name: patch five times
  do: PATCH {daemonsets}/x
  type: merge
  together: 5
  only: [/kind, /metadata/generation]
  body: {metadata: {labels: {"l{copy}": "1"}}}
- name: all patches count
  do: GET {daemonsets}/x
- name: delete five times
  do: DELETE {daemonsets}/x
  together: 5
