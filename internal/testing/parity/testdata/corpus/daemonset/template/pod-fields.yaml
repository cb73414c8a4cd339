shows: validation of independent pod fields and of DNS settings
rows: [daemonset.template.rules, daemonset.create]
steps:
- name: "{field} of {value}"
  for:
  - {field: restartPolicy, value: Always}
  - {field: restartPolicy, value: OnFailure}
  - {field: restartPolicy, value: Never}
  - {field: restartPolicy, value: always}
  - {field: terminationGracePeriodSeconds, value: 0}
  - {field: terminationGracePeriodSeconds, value: 9223372036854775807}
  - {field: terminationGracePeriodSeconds, value: 9223372036854775808}
  - {field: terminationGracePeriodSeconds, value: 1.5}
  - {field: activeDeadlineSeconds, value: 1}
  - {field: activeDeadlineSeconds, value: 0}
  - {field: activeDeadlineSeconds, value: 2147483648}
  - {field: dnsPolicy, value: Default}
  - {field: dnsPolicy, value: ClusterFirstWithHostNet}
  - {field: dnsPolicy, value: None}
  - {field: dnsPolicy, value: clusterfirst}
  - {field: serviceAccountName, value: a.b}
  - {field: serviceAccountName, value: A_}
  - {field: serviceAccount, value: a}
  - {field: serviceAccount, value: A_}
  - {field: automountServiceAccountToken, value: false}
  - {field: nodeName, value: n.m}
  - {field: nodeName, value: N_}
  - {field: hostNetwork, value: true}
  - {field: hostNetwork, value: "yes"}
  - {field: hostPID, value: true}
  - {field: hostIPC, value: true}
  - {field: hostUsers, value: false}
  - {field: shareProcessNamespace, value: true}
  - {field: hostname, value: h}
  - {field: hostname, value: h.i}
  - {field: hostname, value: "{repeat:64:h}"}
  - {field: subdomain, value: s}
  - {field: subdomain, value: s.t}
  - {field: setHostnameAsFQDN, value: true}
  - {field: hostnameOverride, value: h.i}
  - {field: hostnameOverride, value: ""}
  - {field: hostnameOverride, value: H_}
  - {field: hostnameOverride, value: "{repeat:64:h}"}
  - {field: hostnameOverride, value: "{repeat:65:h}"}
  - {field: schedulerName, value: "any text"}
  - {field: priorityClassName, value: system-node-critical}
  - {field: priorityClassName, value: P_}
  - {field: priority, value: -5}
  - {field: priority, value: 2000000001}
  - {field: preemptionPolicy, value: Never}
  - {field: preemptionPolicy, value: PreemptLowerPriority}
  - {field: preemptionPolicy, value: ""}
  - {field: preemptionPolicy, value: Always}
  - {field: runtimeClassName, value: r.s}
  - {field: runtimeClassName, value: ""}
  - {field: runtimeClassName, value: R_}
  - {field: enableServiceLinks, value: false}
  - {field: imagePullSecrets, value: [{name: A_}]}
  - {field: hostAliases, value: [{ip: 10.0.0.1, hostnames: [a, b.c]}]}
  - {field: hostAliases, value: [{ip: "::1"}]}
  - {field: hostAliases, value: [{ip: nowhere, hostnames: [A_, a]}]}
  - {field: hostAliases, value: [{}]}
  - {field: hostAliases, value: [{ip: 10.0.0.1/8}]}
  - {field: hostAliases, value: [{ip: 10.0.0.01}]}
  - {field: hostAliases, value: [{ip: "::ffff:10.0.0.1"}]}
  - {field: hostAliases, value: [{ip: "fe80::1%eth0"}]}
  - {field: volumes, value: null}
  - {field: securityContext, value: null}
  - {field: nodeSelector, value: []}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/{field}": "{value}"}}
- name: "together: {says}"
  for:
  - {says: hostPID and shareProcessNamespace, a: hostPID, b: shareProcessNamespace, x: true, y: true}
  - {says: hostPID and no shareProcessNamespace, a: hostPID, b: shareProcessNamespace, x: true, y: false}
  - {says: hostUsers of false and hostNetwork, a: hostUsers, b: hostNetwork, x: false, y: true}
  - {says: hostUsers of false and hostPID, a: hostUsers, b: hostPID, x: false, y: true}
  - {says: hostUsers of false and hostIPC, a: hostUsers, b: hostIPC, x: false, y: true}
  - {says: hostUsers of true and hostIPC, a: hostUsers, b: hostIPC, x: true, y: true}
  - {says: hostnameOverride and setHostnameAsFQDN, a: hostnameOverride, b: setHostnameAsFQDN, x: h, y: true}
  - {says: hostnameOverride and hostNetwork, a: hostnameOverride, b: hostNetwork, x: h, y: true}
  - {says: two names of the service account, a: serviceAccountName, b: serviceAccount, x: a, y: b}
  - {says: two priorities, a: priorityClassName, b: priority, x: system-node-critical, y: 5}
  - {says: dnsPolicy ClusterFirst and hostNetwork, a: dnsPolicy, b: hostNetwork, x: ClusterFirst, y: true}
  - {says: dnsPolicy None and an empty dnsConfig, a: dnsPolicy, b: dnsConfig, x: None, y: {}}
  - {says: dnsPolicy None and a name server, a: dnsPolicy, b: dnsConfig, x: None, y: {nameservers: [10.0.0.1]}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/{a}": "{x}", "/spec/template/spec/{b}": "{y}"}}
- name: "dnsConfig: {says}"
  for:
  - {says: empty, value: {}}
  - {says: everything, value: {nameservers: [10.0.0.1, "::1"], searches: [a.b, _c.d, ., e.], options: [{name: ndots, value: "2"}, {name: edns0}]}}
  - {says: four name servers, value: {nameservers: [10.0.0.1, 10.0.0.2, 10.0.0.3, 10.0.0.4]}}
  - {says: a name server that is no address, value: {nameservers: [dns.example.com, ""]}}
  - {says: a name server with leading zeros, value: {nameservers: [010.000.000.001]}}
  - {says: a name server of an IPv4 address in IPv6, value: {nameservers: ["::ffff:10.0.0.1"]}}
  - {says: bad searches, value: {searches: [A_b, "a b", a..b, ""]}}
  - {says: a search of 254 characters, value: {searches: ["{repeat:254:a}"]}}
  - {says: a search with two dots at the end, value: {searches: [a..]}}
  - {says: thirty-three searches, value: {searches: [a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a]}}
  - {says: thirty-two searches, value: {searches: [a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a, a]}}
  - {says: searches of 2049 characters, value: {searches: [&l "{repeat:204:a}", *l, *l, *l, *l, *l, *l, *l, *l, "{repeat:204:a}"]}}
  - {says: options without name, value: {options: [{}, {value: "2"}]}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/dnsConfig: "{value}"}}
- name: dnsPolicy None without name servers but with bad searches
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/dnsPolicy: None, /spec/template/spec/dnsConfig: {searches: [A_]}}}
- name: a mirror of a static pod, on a node
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/metadata/annotations: {kubernetes.io/config.mirror: a}, /spec/template/spec/nodeName: n}}
- name: "template: {says}"
  for:
  - {says: null, at: "", value: null}
  - {says: an empty object, at: "", value: {}}
  - {says: spec of null, at: /spec, value: null}
  - {says: an empty spec, at: /spec, value: {}}
  - {says: metadata of null, at: /metadata, value: null}
  - {says: a bad label, at: /metadata/labels, value: {app: x, "a b": c}}
  - {says: a bad value of a label, at: /metadata/labels, value: {app: x, a: "b c"}}
  - {says: a bad annotation, at: /metadata/annotations, value: {"a b": c}}
  - {says: an annotation in upper case, at: /metadata/annotations, value: {A.B/C: d}}
  - {says: annotations of more than 256 KiB, at: /metadata/annotations, value: {a: "{repeat:262144:b}"}}
  - {says: a name and a namespace, at: /metadata, value: {name: A_, namespace: B_, generateName: C_, labels: {app: x}}}
  - {says: finalizers and owners, at: /metadata, value: {finalizers: ["f g"], ownerReferences: [{apiVersion: v1, kind: K, name: n, uid: u}], labels: {app: x}}}
  - {says: a time of creation, at: /metadata, value: {creationTimestamp: "2020-01-02T03:04:05Z", uid: u, resourceVersion: "5", generation: 7, labels: {app: x}}}
  - {says: managedFields, at: /metadata, value: {managedFields: [{manager: m, operation: Apply}], labels: {app: x}}}
  - {says: a mirror of a static pod, at: /metadata/annotations, value: {kubernetes.io/config.mirror: a}}
  - {says: tolerations in an annotation, at: /metadata/annotations, value: {scheduler.alpha.kubernetes.io/tolerations: '[{"key": "a b", "operator": "Exists"}]'}}
  - {says: an annotation with tolerations that can't be read, at: /metadata/annotations, value: {scheduler.alpha.kubernetes.io/tolerations: x}}
  - {says: good tolerations in an annotation, at: /metadata/annotations, value: {scheduler.alpha.kubernetes.io/tolerations: '[{"key": "a", "operator": "Exists"}]'}}
  - {says: a bad cost of deletion, at: /metadata/annotations, value: {controller.kubernetes.io/pod-deletion-cost: x}}
  - {says: a cost of deletion, at: /metadata/annotations, value: {controller.kubernetes.io/pod-deletion-cost: "-5"}}
  - {says: a cost of deletion with a sign, at: /metadata/annotations, value: {controller.kubernetes.io/pod-deletion-cost: "+5"}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template{at}": "{value}"}}
