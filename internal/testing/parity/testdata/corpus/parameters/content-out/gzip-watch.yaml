shows: a streaming list is compressed, but an ordinary watch is not
rows: [content.out]
report: 23
steps:
- name: create
  do: POST {daemonsets}
  accept: partial
  body: {base: daemonset}
- name: a watch from nothing with bookmarks
  watch: zipped
  do: GET {daemonsets}?watch=true&resourceVersion=0&allowWatchBookmarks=true
  headers: {Accept-Encoding: gzip}
- name: a watch from nothing without them
  watch: plain
  do: GET {daemonsets}?watch=true&resourceVersion=0
  headers: {Accept-Encoding: gzip}
- name: the object of the first watch
  events: zipped
  count: 2
- name: the object of the second watch
  events: plain
  count: 1
- name: update to {n}
  for: {n: [1, 2, 3]}
  do: PATCH {daemonsets}/x
  type: merge
  accept: partial
  body: {metadata: {labels: {n: "v{n}"}}}
- name: three updates in the compressed watch
  events: zipped
  count: 3
  only: [/object/kind]
- name: three updates in the plain watch
  events: plain
  count: 3
