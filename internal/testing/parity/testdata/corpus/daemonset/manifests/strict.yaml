shows: every manifest under strict validation of its fields, without being stored
rows: [daemonset.manifests, parameter.fieldvalidation, parameter.dryrun]
steps:
- name: create {stem} strictly
  forFiles: manifests/*.yaml
  do: POST {daemonsets}?fieldValidation=Strict&dryRun=All
  body: {base: "file:{file}"}
