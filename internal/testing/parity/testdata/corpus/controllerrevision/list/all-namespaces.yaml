shows: ControllerRevisions are listed across namespaces
rows: [controllerrevision]
alone: true
steps:
- name: an empty list
  do: GET {all-revisions}
- name: create
  do: POST {revisions}
  save: {rv: /metadata/resourceVersion}
  body: {base: controllerrevision}
- name: list as {accept}
  for: {accept: [json, table, partial-list, protobuf]}
  do: GET {all-revisions}
  accept: "{accept}"
- watch: w
  name: watch
  do: GET /apis/apps/v1/watch/controllerrevisions?resourceVersion={rv}
- name: changed
  do: PATCH {revisions}/x
  type: merge
  body: {revision: 2}
- name: deleted
  do: DELETE {revisions}/x
- name: what the watch saw
  events: w
  count: 2
