shows: Events about cluster-scoped objects belong in the default namespace, and others in their object's namespace
rows: [event.create, event.rules, event.newrules]
steps:
- name: "{of} in {in}, about {says}"
  for:
    of:
    - {of: the old kind, group: /api/v1, base: event, about: /involvedObject/namespace, at: /series, value: null}
    - {of: the new kind, group: /api/v1, base: event, about: /involvedObject/namespace, at: /eventTime, value: "1700-01-02T03:04:05.678901Z"}
    - {of: events.k8s.io, group: /apis/events.k8s.io/v1, base: new-event, about: /regarding/namespace, at: /series, value: null}
    in: [default, kube-system, kube-public, "{ns}", "{id}-none"]
    what:
    - {says: no namespace, there: ""}
    - {says: the default one, there: default}
    - {says: kube-system, there: kube-system}
  do: POST {group}/namespaces/{in}/events?dryRun=All
  body:
    base: "{base}"
    set: {/metadata/name: "{id}", "{about}": "{there}", /reportingComponent: example.com/robot, /reportingInstance: i, /action: Start, "{at}": "{value}"}
  only: [/kind, /metadata/namespace, /involvedObject, /regarding, /code, /reason, /message, /details]
- name: "{group}, {says}"
  for:
    of: [{group: /api/v1, base: event}, {group: /apis/events.k8s.io/v1, base: new-event}]
    how:
    - {says: in no namespace, to: events, named: null}
    - {says: in no namespace and naming one, to: events, named: "{ns}"}
    - {says: naming another namespace, to: "namespaces/{ns}/events", named: other}
    - {says: naming its namespace, to: "namespaces/{ns}/events", named: "{ns}"}
  do: POST {group}/{to}
  body: {base: "{base}", set: {/metadata/name: "{case}", /metadata/namespace: "{named}"}}
- name: a namespace with a finalizer
  do: POST {namespaces}
  only: [/kind, /metadata/name]
  body: {base: namespace, set: {/metadata/name: "{id}-going", /metadata/finalizers: [example.com/hold]}}
- name: it goes
  do: DELETE {namespaces}/{id}-going
  only: [/kind, /metadata/name]
# In aggregated mode, Pinnace sees the namespace change after a short delay.
- do: POST /api/v1/namespaces/{id}-going/events?dryRun=All
  body: {base: event, set: {/involvedObject/namespace: "{id}-going"}}
  until: {code: 403, contains: being terminated}
- name: "{group}, in a namespace that goes"
  for: [{group: /api/v1, base: event, about: /involvedObject}, {group: /apis/events.k8s.io/v1, base: new-event, about: /regarding}]
  do: POST {group}/namespaces/{id}-going/events
  body: {base: "{base}", set: {"{about}/namespace": "{id}-going"}}
- name: the finalizer goes
  do: PATCH {namespaces}/{id}-going
  type: merge
  only: [/kind, /metadata/name]
  body: {metadata: {finalizers: null}}
