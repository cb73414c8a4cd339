shows: dry-run requests are still validated
rows: [parameter.dryrun]
steps:
- name: create
  do: POST {daemonsets}
  save: {ds: ""}
  body: {base: daemonset}
- name: create what is there, not really
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset}
- name: create in a namespace that isn't there, not really
  do: POST /apis/apps/v1/namespaces/{ns}-no/daemonsets?dryRun=All
  body: {base: daemonset}
- name: create without a name, not really
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, remove: [/metadata/name]}
- name: create with a generated name, not really
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, remove: [/metadata/name], set: {/metadata/generateName: g-}}
- name: create without a selector, not really
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/metadata/name: y}, remove: [/spec/selector]}
- name: create with warnings, not really
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/metadata/name: y, /spec/frob: 1}}
- name: replace an old version, not really
  do: PUT {daemonsets}/x?dryRun=All
  body: {base: "{ds}", set: {/metadata/resourceVersion: "1"}}
- name: replace what isn't there, not really
  do: PUT {daemonsets}/z?dryRun=All
  body: {base: daemonset, set: {/metadata/name: z}}
- name: patch what isn't there, not really
  do: PATCH {daemonsets}/z?dryRun=All
  type: merge
  body: {}
- name: apply what isn't there, not really
  do: PATCH {daemonsets}/z?dryRun=All&fieldManager=me
  type: apply
  body: {base: daemonset, set: {/metadata/name: z}}
- name: delete what isn't there, not really
  do: DELETE {daemonsets}/z?dryRun=All
- name: delete another uid, not really
  do: DELETE {daemonsets}/x?dryRun=All
  body: {preconditions: {uid: nope}}
- name: create as one who may not, not really
  do: POST {daemonsets}?dryRun=All
  as: bob
  body: {base: daemonset, set: {/metadata/name: w}}
- name: read, not really
  do: GET {daemonsets}/x?dryRun=All
- name: list, not really
  do: GET {daemonsets}?dryRun=Frob
