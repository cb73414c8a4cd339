shows: gracePeriodSeconds, propagationPolicy and orphanDependents in the query of delete and deletecollection
rows: [parameter.delete]
report: 76
steps:
# A fixed version would be compacted after the server has run for a few minutes.
- name: a version that is older than the CSRs
  do: GET {daemonsets}
  save: {rv: /metadata/resourceVersion}
- for:
  - {says: grace 0, q: gracePeriodSeconds=0}
  - {says: grace 1, q: gracePeriodSeconds=1}
  - {says: grace below zero, q: gracePeriodSeconds=-1}
  - {says: grace of a word, q: gracePeriodSeconds=abc}
  - {says: grace of nothing, q: gracePeriodSeconds=}
  - {says: grace of a fraction, q: gracePeriodSeconds=1.5}
  - {says: the largest grace, q: gracePeriodSeconds=9223372036854775807}
  - {says: a grace that is too large, q: gracePeriodSeconds=9223372036854775808}
  - {says: grace twice, q: gracePeriodSeconds=1&gracePeriodSeconds=abc}
  - {says: policy Background, q: propagationPolicy=Background}
  - {says: policy Orphan, q: propagationPolicy=Orphan}
  - {says: policy orphan, q: propagationPolicy=orphan}
  - {says: policy Foreground, q: propagationPolicy=Foreground}
  - {says: policy Frob, q: propagationPolicy=Frob}
  - {says: policy nil, q: propagationPolicy=nil}
  - {says: policy of nothing, q: propagationPolicy=}
  - {says: orphans, q: orphanDependents=true}
  - {says: orphans 1, q: orphanDependents=1}
  - {says: no orphans, q: orphanDependents=false}
  - {says: orphans of a word, q: orphanDependents=maybe}
  - {says: orphans of nothing, q: orphanDependents=}
  - {says: both ways, q: orphanDependents=true&propagationPolicy=Orphan}
  - {says: no orphans and orphans, q: orphanDependents=false&propagationPolicy=Orphan}
  - {says: both ways and a wrong dry run, q: orphanDependents=true&propagationPolicy=Frob&dryRun=Frob}
  - {says: a uid, q: preconditions.uid=nope}
  - {says: preconditions as a text, q: preconditions=nope}
  - {says: a version, q: "resourceVersion={rv}"}
  - {says: an unknown parameter, q: frob=1}
  steps:
  - name: a CSR to delete, {says}
    do: POST {csrs}
    body: {base: csr, set: {/metadata/name: "{id}-{case}", /metadata/labels: {id: "{id}"}}}
  - name: delete a CSR, {says}
    do: DELETE {csrs}/{id}-{case}?{q}
  - name: delete a collection not really, {says}
    do: DELETE {daemonsets}?labelSelector=none&dryRun=All&{q}
- name: what is left
  do: GET {csrs}?labelSelector=id%3D{id}
  accept: partial-list
- name: delete what is left, {says}
  for:
  - {says: policy Foreground, q: propagationPolicy=Foreground}
  - {says: orphans, q: orphanDependents=true}
  - {says: grace, q: gracePeriodSeconds=5}
  do: DELETE {csrs}?labelSelector=id%3D{id}&{q}
- name: what is left then
  do: GET {csrs}?labelSelector=id%3D{id}
  accept: partial-list
