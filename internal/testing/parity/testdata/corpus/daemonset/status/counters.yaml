shows: status counters must be non-negative, but need not be consistent
rows: [daemonset.status]
report: 17
steps:
- name: create
  do: POST {daemonsets}
  body: {base: daemonset}
- name: create another
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: y}}
- name: "{counter} {value}"
  for:
    counter: [currentNumberScheduled, numberMisscheduled, desiredNumberScheduled, numberReady, observedGeneration, updatedNumberScheduled, numberAvailable, numberUnavailable, collisionCount]
    value: [-1]
  do: PATCH {daemonsets}/x/status
  type: merge
  body: {status: {"{counter}": "{value}"}}
- name: too large, {counter}
  for: {counter: [numberReady, observedGeneration, collisionCount]}
  do: PATCH {daemonsets}/y/status
  type: merge
  body: {status: {"{counter}": 9223372036854775808}}
- name: all counters negative
  do: PATCH {daemonsets}/x/status
  type: merge
  body: {status: {currentNumberScheduled: -1, numberMisscheduled: -2, desiredNumberScheduled: -3, numberReady: -4, observedGeneration: -5, updatedNumberScheduled: -6, numberAvailable: -7, numberUnavailable: -8, collisionCount: -9}}
- name: "status, {says}"
  for:
  - {says: "more ready than wanted, with a spec and a label", body: {status: {currentNumberScheduled: 2, desiredNumberScheduled: 3, numberMisscheduled: 0, numberReady: 5, observedGeneration: 77, collisionCount: 3}, spec: {minReadySeconds: 9}, metadata: {labels: {s: "1"}}}}
  - {says: fewer collisions, body: {status: {collisionCount: 2}}}
  - {says: no collisions, body: {status: {collisionCount: null}}}
  - {says: nothing at all, body: {status: null}}
  - {says: as many collisions, body: {status: {collisionCount: 3}}}
  - {says: more collisions, body: {status: {collisionCount: 4}}}
  - {says: fewer observed, body: {status: {observedGeneration: 1}}}
  - {says: the largest numbers, body: {status: {numberReady: 2147483647, observedGeneration: 9223372036854775807}}}
  - {says: a fraction, body: {status: {numberReady: 1.5}}}
  - {says: a whole fraction, body: {status: {numberReady: 2.0}}}
  - {says: counters of null, body: {status: {numberReady: null, observedGeneration: null}}}
  - {says: an unknown field, body: {status: {replicas: 5}}}
  - {says: a text for a number, body: {status: {numberReady: "3"}}}
  - {says: a string, body: {status: ready}}
  do: PATCH {daemonsets}/x/status
  type: merge
  body: "{body}"
- pause: 1100ms
- name: a status by way of the object
  do: PATCH {daemonsets}/x
  type: merge
  body: {metadata: {labels: {"n": right}}, status: {numberReady: 1}}
- name: a wrong status by way of the object
  do: PATCH {daemonsets}/x
  type: merge
  body: {metadata: {labels: {"n": wrong}}, status: {numberReady: -1}}
- name: replaced by an empty one
  do: PUT {daemonsets}/x/status
  body: {base: daemonset}
- name: replaced by an empty one that keeps the collisions
  do: PUT {daemonsets}/x/status
  body: {base: daemonset, set: {/status: {collisionCount: 4}}}
- name: no collisions is none
  do: PUT {daemonsets}/y/status
  body: {base: daemonset, set: {/metadata/name: y, /status: {collisionCount: 0}}}
- name: none is no collisions
  do: PUT {daemonsets}/y/status
  body: {base: daemonset, set: {/metadata/name: y}}
