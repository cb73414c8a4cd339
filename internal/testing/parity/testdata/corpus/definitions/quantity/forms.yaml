shows: every quantity format and its canonical form
rows: [definition.quantity]
steps:
- name: without one
  do: POST {daemonsets}
  body: {base: daemonset}
- name: a memory of {value}
  for:
    value: ["0", "-0", "00", "1", "01", "+1", "1.", "1.0", ".5", "0.5", "1.5", "1.25", "1.125", "1.1234", "0.001", "0.0001", "1n", "1000n", "999n", "1u", "1000u", "1m", "100m", "1000m", "1500m", "0.1m", "1.5m", "1k", "1000", "1000k", "1500k", "1.5k", "1M", "1G", "1T", "1P", "1E", "9E", "10E", "0.5E", "1Ki", "1024", "1024Ki", "1.5Ki", "0.5Ki", "0.1Ki", "1.5Gi", "1Mi", "1Gi", "1Ti", "1Pi", "1Ei", "7Ei", "8Ei", "16Ei", "0.5Mi", "1000Mi", "1e3", "1E3", "1e0", "1e-3", "1.5e3", "1e18", "1e19", "5e-10", "1e+3", "12e6", "12e7", "123e-1", "9223372036854775807", "9223372036854775808", "9223372036854775807m", "92233720368547758079", "0.0000000001", "100000000000000000000000000", "3.14159265358979", "1e1000", "0Ki", "0e5", "-0m"]
  do: POST {daemonsets}?dryRun=All
  only: [/spec/template/spec/containers/0/resources, /message, /details]
  body: {base: daemonset, set: {/metadata/name: y, /spec/template/spec/containers/0/resources: {limits: {memory: "{value}"}}}}
- name: a cpu of {value}
  for:
    value: ["1n", "1u", "0.1m", "1m", "1.5m", "0.1", "1", "1.0005", "1k", "1Ki", "1.5Ki", "1e3", "1e-9", "12345678901234567890m"]
  do: POST {daemonsets}?dryRun=All
  only: [/spec/template/spec/containers/0/resources, /message, /details]
  body: {base: daemonset, set: {/metadata/name: y, /spec/template/spec/containers/0/resources: {requests: {cpu: "{value}"}}}}
- name: below zero, {value}
  for:
    value: ["-1", "-0.0001", "-1Gi", "-1n", "-9223372036854775808", "-1e3"]
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/metadata/name: y, /spec/template/spec/containers/0/resources: {limits: {memory: "{value}"}}}}
