shows: a dry-run create of every manifest with strict field validation
rows: [daemonset.manifests, parameter.fieldvalidation, parameter.dryrun]
steps:
- name: create {stem} strictly
  forFiles: manifests/*.yaml
  do: POST {daemonsets}?fieldValidation=Strict&dryRun=All
  body: {base: "file:{file}"}
