shows: annotations are limited to 256 KiB
rows: [csr.create, definition.meta]
steps:
- name: annotations of {says}
  for:
  - {says: 256 KiB, value: "{repeat:262143:v}"}
  - {says: 256 KiB and a byte, value: "{repeat:262144:v}"}
  do: POST {csrs}
  accept: table
  body: {base: csr, set: {/metadata/name: "{id}-{case}", /metadata/annotations: {a: "{value}"}}}
