shows: validation of windowsOptions, and fields that are forbidden for each pod OS
rows: [daemonset.template.rules, daemonset.create]
steps:
- name: "options of the {level}: {says}"
  for:
  - {level: pod, says: gMSA, at: "", value: {gmsaCredentialSpecName: a.b, gmsaCredentialSpec: "{}"}}
  - {level: pod, says: a bad and an empty gMSA, at: "", value: {gmsaCredentialSpecName: A_, gmsaCredentialSpec: ""}}
  - {level: pod, says: an empty user, at: "", value: {runAsUserName: ""}}
  - {level: pod, says: a user with a domain, at: "", value: {runAsUserName: 'NT AUTHORITY\SYSTEM'}}
  - {level: pod, says: a user with a control character, at: "", value: {runAsUserName: "a\tb"}}
  - {level: pod, says: two backslashes, at: "", value: {runAsUserName: 'a\b\c'}}
  - {level: pod, says: an empty domain, at: "", value: {runAsUserName: '\b'}}
  - {level: pod, says: a bad domain, at: "", value: {runAsUserName: '.a:\b'}}
  - {level: pod, says: a domain of 256 characters, at: "", value: {runAsUserName: '{repeat:256:a}\b'}}
  - {level: pod, says: an empty user in a domain, at: "", value: {runAsUserName: 'a\'}}
  - {level: pod, says: a user of 105 characters, at: "", value: {runAsUserName: "{repeat:105:a}"}}
  - {level: pod, says: a user of dots, at: "", value: {runAsUserName: ". ."}}
  - {level: pod, says: a user with a sign, at: "", value: {runAsUserName: a@b}}
  - {level: container, says: a bad user, at: containers/0/, value: {runAsUserName: a+b}}
  - {level: container, says: hostProcess of false, at: containers/0/, value: {hostProcess: false}}
  - {level: container, says: hostProcess without hostNetwork, at: containers/0/, value: {hostProcess: true}}
  - {level: pod, says: hostProcess without hostNetwork, at: "", value: {hostProcess: true}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {"/spec/template/spec/{at}securityContext": {windowsOptions: "{value}"}}}
- name: hostProcess {pod} of the pod and {container} of one of two containers
  for: {pod: [null, true, false], container: [null, true, false]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/hostNetwork: true, /spec/template/spec/securityContext: {windowsOptions: {hostProcess: "{pod}"}}, /spec/template/spec/containers/1: {name: d, image: i, securityContext: {windowsOptions: {hostProcess: "{container}"}}}}}
- name: a pod for {os}
  for: {os: [linux, windows, "", darwin, Linux]}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/os: {name: "{os}"}}}
- name: a pod for linux with windowsOptions, {says}
  for:
  - {says: of the pod, at: ""}
  - {says: of a container, at: containers/0/}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/os: {name: linux}, "/spec/template/spec/{at}securityContext": {windowsOptions: {runAsUserName: a}}}}
- name: a pod for windows with {field} of {value}
  for:
  - {field: hostUsers, value: true}
  - {field: hostPID, value: true}
  - {field: hostIPC, value: true}
  - {field: hostNetwork, value: true}
  - {field: shareProcessNamespace, value: false}
  - {field: securityContext, value: {appArmorProfile: {type: Unconfined}, seLinuxOptions: {}, seccompProfile: {type: Unconfined}, fsGroup: 1, fsGroupChangePolicy: Always, sysctls: [{name: a, value: b}], runAsUser: 1, runAsGroup: 1, supplementalGroups: [1], supplementalGroupsPolicy: Merge, seLinuxChangePolicy: Recursive}}
  - {field: securityContext, value: {runAsNonRoot: true, supplementalGroups: [], windowsOptions: {runAsUserName: a}}}
  - {field: containers/0/securityContext, value: {appArmorProfile: {type: Unconfined}, seLinuxOptions: {}, seccompProfile: {type: Unconfined}, capabilities: {}, readOnlyRootFilesystem: false, privileged: false, allowPrivilegeEscalation: true, procMount: Default, runAsUser: 1, runAsGroup: 1}}
  - {field: initContainers/0, value: {name: d, image: i, securityContext: {privileged: true, runAsNonRoot: true}}}
  do: POST {daemonsets}?dryRun=All
  body: {base: daemonset, set: {/spec/template/spec/os: {name: windows}, "/spec/template/spec/{field}": "{value}"}}
