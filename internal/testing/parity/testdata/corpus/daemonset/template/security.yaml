shows: validation of securityContext at both levels, of seccomp, AppArmor and sysctls
rows: [daemonset.template.rules, daemonset.create]
steps:
- name: "container: {value}"
  for:
  - {value: {}}
  - {value: {runAsUser: 0, runAsGroup: 0, runAsNonRoot: true, readOnlyRootFilesystem: true, capabilities: {add: [NET_ADMIN], drop: [ALL]}, seLinuxOptions: {user: u, role: r, type: t, level: l}}}
  - {value: {runAsUser: -1}}
  - {value: {runAsUser: 2147483647}}
  - {value: {runAsUser: 2147483648, runAsGroup: -1}}
  - {value: {privileged: true}}
  - {value: {privileged: true, allowPrivilegeEscalation: false}}
  - {value: {allowPrivilegeEscalation: false, capabilities: {add: [CAP_SYS_ADMIN]}}}
  - {value: {allowPrivilegeEscalation: false, capabilities: {add: [SYS_ADMIN]}}}
  - {value: {allowPrivilegeEscalation: true, capabilities: {add: [CAP_SYS_ADMIN]}}}
  - {value: {procMount: Default}}
  - {value: {procMount: Unmasked}}
  - {value: {procMount: masked}}
  - {value: {seccompProfile: {type: RuntimeDefault}}}
  - {value: {seccompProfile: {type: Localhost, localhostProfile: a/b.json}}}
  - {value: {seccompProfile: {type: Localhost}}}
  - {value: {seccompProfile: {type: Localhost, localhostProfile: /a}}}
  - {value: {seccompProfile: {type: Localhost, localhostProfile: ../a}}}
  - {value: {seccompProfile: {type: Localhost, localhostProfile: ""}}}
  - {value: {seccompProfile: {type: Unconfined, localhostProfile: a}}}
  - {value: {seccompProfile: {}}}
  - {value: {seccompProfile: {type: default}}}
  - {value: {appArmorProfile: {type: RuntimeDefault}}}
  - {value: {appArmorProfile: {type: Localhost, localhostProfile: a}}}
  - {value: {appArmorProfile: {type: Localhost}}}
  - {value: {appArmorProfile: {type: Localhost, localhostProfile: ""}}}
  - {value: {appArmorProfile: {type: Localhost, localhostProfile: " a "}}}
  - {value: {appArmorProfile: {type: Unconfined, localhostProfile: a}}}
  - {value: {appArmorProfile: {}}}
  - {value: {appArmorProfile: {type: none}}}
  - {value: {windowsOptions: {gmsaCredentialSpecName: A_}}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/securityContext: "{value}"}}
- name: an AppArmor profile of 4096 characters
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/containers/0/securityContext: {appArmorProfile: {type: Localhost, localhostProfile: "{repeat:4096:a}"}}}}
- name: procMount Unmasked without the users of the host
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/hostUsers: false, /spec/template/spec/containers/0/securityContext: {procMount: Unmasked}}}
- name: "pod: {value}"
  for:
  - {value: {}}
  - {value: {runAsUser: 1, runAsGroup: 2, runAsNonRoot: false, fsGroup: 3, supplementalGroups: [4, 4], seLinuxOptions: {level: l}}}
  - {value: {runAsUser: -1, runAsGroup: -2, fsGroup: -3, supplementalGroups: [1, -4, 2147483648]}}
  - {value: {fsGroupChangePolicy: OnRootMismatch}}
  - {value: {fsGroupChangePolicy: Never}}
  - {value: {fsGroupChangePolicy: ""}}
  - {value: {supplementalGroupsPolicy: Strict}}
  - {value: {supplementalGroupsPolicy: Merge}}
  - {value: {supplementalGroupsPolicy: Loose}}
  - {value: {seLinuxChangePolicy: Recursive}}
  - {value: {seLinuxChangePolicy: MountOption}}
  - {value: {seLinuxChangePolicy: Never}}
  - {value: {seccompProfile: {type: Localhost}}}
  - {value: {seccompProfile: {type: x, localhostProfile: a}}}
  - {value: {appArmorProfile: {type: Localhost}}}
  - {value: {appArmorProfile: {type: RuntimeDefault, localhostProfile: ""}}}
  - {value: {sysctls: [{name: kernel.shm_rmid_forced, value: "1"}, {name: net/ipv4/tcp_syncookies, value: ""}]}}
  - {value: {sysctls: [{value: "1"}]}}
  - {value: {sysctls: [{name: "{repeat:253:a}", value: "1"}]}}
  - {value: {sysctls: [{name: "{repeat:254:a}", value: "1"}]}}
  - {value: {sysctls: [{name: Kernel.X, value: "1"}, {name: a..b, value: "1"}]}}
  - {value: {sysctls: [{name: a.b, value: "1"}, {name: a.b, value: "2"}]}}
  - {value: {privileged: true}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/securityContext: "{value}"}}
- name: "{host} with the sysctl {sysctl}"
  for: {host: [hostNetwork, hostIPC], sysctl: [net.core.somaxconn, kernel.msgmax, fs.mqueue.msg_max, vm.swappiness]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/{host}": true, /spec/template/spec/securityContext: {sysctls: [{name: "{sysctl}", value: "1"}]}}}
- name: "the annotation {key} of {value}"
  for:
  - {key: seccomp.security.alpha.kubernetes.io/pod, value: runtime/default}
  - {key: seccomp.security.alpha.kubernetes.io/pod, value: docker/default}
  - {key: seccomp.security.alpha.kubernetes.io/pod, value: localhost/a}
  - {key: seccomp.security.alpha.kubernetes.io/pod, value: localhost/../a}
  - {key: seccomp.security.alpha.kubernetes.io/pod, value: default}
  - {key: container.seccomp.security.alpha.kubernetes.io/c, value: unconfined}
  - {key: container.seccomp.security.alpha.kubernetes.io/c, value: none}
  - {key: container.seccomp.security.alpha.kubernetes.io/zz, value: unconfined}
  - {key: container.apparmor.security.beta.kubernetes.io/c, value: runtime/default}
  - {key: container.apparmor.security.beta.kubernetes.io/c, value: localhost/a}
  - {key: container.apparmor.security.beta.kubernetes.io/c, value: none}
  - {key: container.apparmor.security.beta.kubernetes.io/c, value: ""}
  - {key: container.apparmor.security.beta.kubernetes.io/zz, value: unconfined}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/metadata/annotations: {"{key}": "{value}"}}}
- name: the seccomp annotation {annotation} beside the field {field}
  for:
    annotation: [runtime/default, localhost/a, unconfined]
    field: [{field: {type: RuntimeDefault}}, {field: {type: Localhost, localhostProfile: b}}]
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/metadata/annotations: {seccomp.security.alpha.kubernetes.io/pod: "{annotation}"}, /spec/template/spec/securityContext: {seccompProfile: "{field}"}}}
- name: the seccomp annotation of a container, {annotation}, beside the field {field}
  for:
    annotation: [runtime/default, localhost/a]
    field: [{field: {type: RuntimeDefault}}, {field: {type: Localhost, localhostProfile: b}}]
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/metadata/annotations: {container.seccomp.security.alpha.kubernetes.io/c: "{annotation}"}, /spec/template/spec/containers/0/securityContext: {seccompProfile: "{field}"}}}
- name: the AppArmor annotation {annotation} beside the {level} field {field}
  for:
    annotation: [runtime/default, localhost/a, unconfined]
    level: ["", containers/0/]
    field: [{field: {type: RuntimeDefault}}, {field: {type: Localhost, localhostProfile: b}}, {field: {type: Unconfined}}]
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/metadata/annotations: {container.apparmor.security.beta.kubernetes.io/c: "{annotation}"}, "/spec/template/spec/{level}securityContext": {appArmorProfile: "{field}"}}}
- name: the AppArmor annotation and another field for windows
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/metadata/annotations: {container.apparmor.security.beta.kubernetes.io/c: unconfined}, /spec/template/spec/os: {name: windows}, /spec/template/spec/containers/0/securityContext: {appArmorProfile: {type: RuntimeDefault}}}}
