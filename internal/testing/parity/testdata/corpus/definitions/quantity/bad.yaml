shows: strings that are not valid quantities
rows: [definition.quantity]
report: 58
steps:
- name: "a memory of '{value}'"
  for:
    value: ["", "  ", " 1", "1 ", "1K", "1ki", "1KiB", "1g", "1gi", "1B", "1b", "m", "Ki", "e3", "1e", "1e1.5", "1em", "1ee3", "1.2.3", "1,5", "0x10", "1_000", "--1", "+-1", "-", "+", ".", "-.", "1i", "1 Gi", "NaN", "Inf", "1m1", "١", "1Zi", "1Y", "1µ", "1U"]
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/resources: {limits: {memory: "{value}"}}}}
- name: a memory that is {says}
  for:
  - {says: a number, value: 1024}
  - {says: a number with a fraction, value: 1.5}
  - {says: a number with an exponent, value: 1.0e+3}
  - {says: a boolean, value: true}
  - {says: "null", value: null}
  - {says: an object, value: {a: b}}
  - {says: a list, value: ["1"]}
  - {says: of 300 digits, value: "{repeat:300:9}"}
  - {says: of 300 decimals, value: "0.{repeat:300:9}"}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/resources: {limits: {memory: "{value}"}}}}
- name: a number {says}
  for:
  - {says: with an exponent, number: 1e3}
  - {says: with a negative exponent, number: 25e-2}
  - {says: with many digits, number: 12345678901234567890}
  - {says: with many decimals, number: "0.12345678901234567890"}
  - {says: that is none, number: 1Gi}
  do: POST {daemonsets}?dryRun=All
  raw: '{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"y"},"spec":{"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"i","resources":{"limits":{"memory":{number}}}}]}}}}'
