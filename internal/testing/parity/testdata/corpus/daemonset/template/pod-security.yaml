shows: a template that violates its namespace's Pod Security level is accepted, with a warning if the namespace enables warnings
rows: [daemonset.create, daemonset.replace, daemonset.patch, daemonset.status, daemonset.template.warnings]
steps:
- for:
  - {name: none, labels: {}}
  - {name: privileged, labels: {pod-security.kubernetes.io/warn: privileged}}
  - {name: baseline, labels: {pod-security.kubernetes.io/warn: baseline}}
  - {name: restricted, labels: {pod-security.kubernetes.io/warn: restricted}}
  - {name: latest, labels: {pod-security.kubernetes.io/warn: restricted, pod-security.kubernetes.io/warn-version: latest}}
  - {name: first, labels: {pod-security.kubernetes.io/warn: restricted, pod-security.kubernetes.io/warn-version: v1.0}}
  - {name: middle, labels: {pod-security.kubernetes.io/warn: baseline, pod-security.kubernetes.io/warn-version: v1.25}}
  - {name: future, labels: {pod-security.kubernetes.io/warn: restricted, pod-security.kubernetes.io/warn-version: v1.99}}
  - {name: enforced, labels: {pod-security.kubernetes.io/enforce: restricted}}
  - {name: audited, labels: {pod-security.kubernetes.io/audit: restricted}}
  - {name: all, labels: {pod-security.kubernetes.io/enforce: restricted, pod-security.kubernetes.io/audit: baseline, pod-security.kubernetes.io/warn: baseline}}
  steps:
  - name: namespace {name}
    do: POST {namespaces}
    body: {base: namespace, set: {/metadata/name: "{id}-{name}", /metadata/labels: "{labels}"}}
  - name: in {name}, {says}
    for:
    - {says: a plain one, spec: {containers: [{name: c, image: "img:1"}]}}
    - {says: a good one, spec: {securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}, containers: [{name: c, image: "img:1", securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]}}
    - {says: a bad one, spec: {hostNetwork: true, hostPID: true, securityContext: {sysctls: [{name: kernel.msgmax, value: "1"}], seLinuxOptions: {user: u}, runAsUser: 0}, volumes: [{name: v, hostPath: {path: /}}, {name: w, nfs: {server: s, path: /}}], initContainers: [{name: i, image: "img:1", securityContext: {capabilities: {add: [SYS_ADMIN, NET_RAW]}}}], containers: [{name: c, image: "img:1", ports: [{containerPort: 80}], livenessProbe: {httpGet: {port: 80, host: example.com}}}, {name: d, image: "img:1", securityContext: {seccompProfile: {type: Unconfined}, appArmorProfile: {type: Unconfined}}}]}}
    do: POST /apis/apps/v1/namespaces/{id}-{name}/daemonsets
    body: {base: daemonset, set: {/metadata/name: "{case}", /spec/template/spec: "{spec}"}}
- name: "{what}"
  for:
  - {what: a dry run, do: "{id}-restricted/daemonsets?dryRun=All", name: y}
  - {what: a strict creation, do: "{id}-restricted/daemonsets?fieldValidation=Strict", name: z}
  - {what: one that is refused, do: "{id}-restricted/daemonsets", name: -}
  - {what: one that is there, do: "{id}-restricted/daemonsets", name: c1}
  - {what: a namespace that isn't there, do: "{id}-nowhere/daemonsets", name: c1}
  do: POST /apis/apps/v1/namespaces/{do}
  body: {base: daemonset, set: {/metadata/name: "{name}"}}
- name: with warnings of the template as well
  do: POST /apis/apps/v1/namespaces/{id}-restricted/daemonsets
  body: {base: daemonset, set: {/metadata/name: both, /spec/template/spec/containers/0/env: [{name: a, value: b}, {name: a, value: c}], /frob: 1}}
- name: an update, {says}
  for:
  - {says: of the image, q: "", body: {spec: {template: {spec: {containers: [{name: c, image: "img:2"}]}}}}}
  - {says: of a label, q: "", body: {metadata: {labels: {a: b}}}}
  - {says: of nothing, q: "", body: {}}
  - {says: without effect, q: "?dryRun=All", body: {metadata: {labels: {a: c}}}}
  do: PATCH /apis/apps/v1/namespaces/{id}-restricted/daemonsets/c1{q}
  type: merge
  body: "{body}"
- name: a replacement
  do: PUT /apis/apps/v1/namespaces/{id}-restricted/daemonsets/c1
  body: {base: daemonset, set: {/metadata/name: c1}}
- name: an apply of {name}
  for: {name: [c1, new]}
  do: PATCH /apis/apps/v1/namespaces/{id}-restricted/daemonsets/{name}?fieldManager=m&force=true
  type: apply
  body: {base: daemonset, set: {/metadata/name: "{name}"}}
- name: a status
  do: PATCH /apis/apps/v1/namespaces/{id}-restricted/daemonsets/c1/status
  type: merge
  body: {status: {numberReady: 1}}
- name: a replacement of the status
  do: PUT /apis/apps/v1/namespaces/{id}-restricted/daemonsets/c1/status
  body: {base: daemonset, set: {/metadata/name: c1, /status: {numberReady: 2}}}
- name: a revision
  do: POST /apis/apps/v1/namespaces/{id}-restricted/controllerrevisions
  body: {base: controllerrevision}
- name: a deletion
  do: DELETE /apis/apps/v1/namespaces/{id}-restricted/daemonsets/c1
- name: labels that mean nothing, stored through the status
  do: PATCH {namespaces}/{id}-none/status
  type: merge
  body: {metadata: {labels: {pod-security.kubernetes.io/warn: bogus, pod-security.kubernetes.io/enforce-version: bogus}}}
# No response shows that the server has seen these labels, so there is nothing to poll. A slow server cannot fail the next step.
- pause: 1100ms
- name: in a namespace whose labels mean nothing
  do: POST /apis/apps/v1/namespaces/{id}-none/daemonsets
  body: {base: daemonset}
