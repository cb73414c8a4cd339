shows: kubectl shows Events with their objects and on their own
rows: [event.columns, event.list, client.kubectl]
steps:
- name: an object
  do: POST {revisions}
  save: {uid: /metadata/uid}
  only: [/kind]
  body: {base: controllerrevision}
- name: its Event {name}
  for:
  - {name: a, at: "{events}", base: event, about: /involvedObject, reason: First}
  - {name: b, at: "{new-events}", base: new-event, about: /regarding, reason: Second}
  do: POST {at}
  only: [/kind]
  body: {base: "{base}", set: {/metadata/name: "{name}", "{about}": {apiVersion: apps/v1, kind: ControllerRevision, namespace: "{ns}", name: x, uid: "{uid}"}, /reason: "{reason}"}}
- name: an Event of something else
  do: POST {events}
  only: [/kind]
  body: {base: event, set: {/metadata/name: c, /involvedObject/name: y, /type: Warning}}
- name: kubectl {args}
  for:
    args:
    - get events
    - get ev
    - get events -o wide
    - get events --no-headers
    - get events.events.k8s.io
    - get events.v1.events.k8s.io -o wide
    - get events a -o yaml --show-managed-fields=false | grep -v -e resourceVersion -e uid -e creationTimestamp
    - get events.events.k8s.io a -o name
    - get events -o name
    - get events --field-selector=type=Warning
    - get events --field-selector=involvedObject.name=x --sort-by=.metadata.name
    - get events.events.k8s.io --field-selector=involvedObject.name=x
    - get events.events.k8s.io --field-selector=regarding.name=x
    - get events nope
    - events
    - events --types=Warning
    - events --types=Frob
    - events --for=controllerrevision/x
    - events --for=controllerrevision/none
    - events --no-headers
    - events -o name
    - "describe controllerrevision x | sed -n '/^Events/,$p'"
    - "describe controllerrevision x --show-events=false | grep -c Events"
    - "describe events c | grep -v -e 'Resource Version' -e UID -e 'Creation Timestamp'"
    - "explain event | sed -n 1,5p"
    - "explain events.involvedObject.kind"
    - "explain events.regarding --api-version=events.k8s.io/v1 | sed -n 1,8p"
  run: kubectl {args}
- files:
    old.yaml: {base: event, set: {/metadata/name: file}}
    new.yaml: {base: new-event, set: {/metadata/name: new-file}}
- name: kubectl {args} of a file
  for: {args: [create -f old.yaml, create -f new.yaml, apply --server-side -f old.yaml, apply --server-side -f new.yaml, apply -f old.yaml, replace -f new.yaml, delete -f old.yaml -f new.yaml]}
  run: kubectl {args}
- name: kubectl delete all Events
  run: kubectl delete events --all | sort
