shows: valid combinations of dnsConfig and dnsPolicy, and formats of searches, options and host aliases
rows: [daemonset.template.rules, daemonset.create]
steps:
- name: "dnsPolicy {policy}, dnsConfig {config}"
  for:
    policy: [ClusterFirst, ClusterFirstWithHostNet, Default, None, none, "", null]
    config: [{config: null}, {config: {}}, {config: {nameservers: [10.0.0.1]}}]
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/dnsPolicy: "{policy}", /spec/template/spec/dnsConfig: "{config}"}}
- name: "dnsConfig: {says}"
  for:
  - {says: three name servers, value: {nameservers: [10.0.0.1, 10.0.0.2, "fd00::1"]}}
  - {says: the same name server twice, value: {nameservers: [10.0.0.1, 10.0.0.1]}}
  - {says: a name server with a zone, value: {nameservers: ["fe80::1%eth0"]}}
  - {says: a name server with a port, value: {nameservers: ["10.0.0.1:53"]}}
  - {says: a name server with blanks, value: {nameservers: [" 10.0.0.1"]}}
  - {says: a search of one dot, value: {searches: [.]}}
  - {says: a search that ends with a dot, value: {searches: [a.b.]}}
  - {says: a search with underscores, value: {searches: [_a.b_c]}}
  - {says: an empty search, value: {searches: [""]}}
  - {says: the same search twice, value: {searches: [a, a]}}
  - {says: a search in upper case, value: {searches: [A.B]}}
  - {says: a search of 253 characters, value: {searches: ["{repeat:126:a.}a"]}}
  - {says: options, value: {options: [{name: ndots, value: "2"}, {name: edns0}, {name: ndots, value: ""}]}}
  - {says: an option with a number, value: {options: [{name: ndots, value: 2}]}}
  - {says: an option nobody knows, value: {options: [{name: "any text"}]}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/dnsConfig: "{value}"}}
- name: "hostAliases: {value}"
  for:
  - {value: []}
  - {value: [{ip: 10.0.0.1, hostnames: []}]}
  - {value: [{ip: 10.0.0.256}]}
  - {value: [{ip: 10.0.0.1, hostnames: ["", a, a]}]}
  - {value: [{ip: 10.0.0.1, hostnames: ["{repeat:254:a}"]}]}
  - {value: [{ip: "fe80::1%eth0"}]}
  - {value: [{hostnames: [a]}, {ip: ""}]}
  - {value: [{ip: 10.0.0.1, hostnames: a}]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/hostAliases: "{value}"}}
