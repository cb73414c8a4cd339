shows: maxSurge and maxUnavailable are a number, or a percentage up to 100%
rows: [daemonset.strategy, daemonset.create]
steps:
- name: maxUnavailable {value}
  for: &values
    value: [1, 2147483647, 2147483648, 9223372036854775808, -1, -2147483648, 0, 1.0, 1.5, 1e3, "2", "00", "", " ", 1%, 0%, 00%, 010%, +1%, -1%, 100%, 101%, 1000%, 99999999999999999999%, 1.5%, "1 %", " 1%", 1%%, "%", x%, half, true, [1]]
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "u-{case}", /spec/updateStrategy: {rollingUpdate: {maxUnavailable: "{value}"}}}}
- name: maxSurge {value}
  for: *values
  do: POST {daemonsets}
  body: {base: daemonset, set: {/metadata/name: "s-{case}", /spec/updateStrategy: {rollingUpdate: {maxSurge: "{value}", maxUnavailable: 0}}}}
