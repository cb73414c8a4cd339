# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# None of this is about Pinnace's kinds.
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Namespace, metadata: {name: pinnace-system, labels: {pod-security.kubernetes.io/enforce: restricted}}}
- {apiVersion: v1, kind: Namespace, metadata: {name: agents}}
- {apiVersion: v1, kind: Namespace, metadata: {name: recreated}}
- {apiVersion: v1, kind: Namespace, metadata: {name: platform}}
- {apiVersion: v1, kind: ResourceQuota, metadata: {name: limits, namespace: pinnace-system}, spec: {hard: {pods: 5, requests.cpu: 1, secrets: 20}}}
- {apiVersion: v1, kind: ResourceQuota, metadata: {name: limits, namespace: agents}, spec: {hard: {pods: 20, count/daemonsets.apps: 10}}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: limits, namespace: platform}, data: {maxReplicas: "5"}}
- {apiVersion: v1, kind: Secret, metadata: {name: team, namespace: platform}, stringData: {name: platform}}
- {apiVersion: constraints.example.com/v1, kind: RequiredLabels, metadata: {name: app}, spec: {label: app}}

- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicy
  metadata: {name: replicas}
  spec:
    paramKind: {apiVersion: v1, kind: ConfigMap}
    matchConstraints:
      resourceRules: [{apiGroups: [apps], apiVersions: [v1], resources: [deployments], operations: [CREATE, UPDATE]}]
    validations: [{expression: "object.spec.replicas <= int(params.data.maxReplicas)"}]
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicyBinding
  metadata: {name: replicas}
  spec: {policyName: replicas, validationActions: [Audit], paramRef: {name: limits, namespace: platform, parameterNotFoundAction: Allow}}

- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicy
  metadata: {name: job-labels}
  spec:
    paramKind: {apiVersion: constraints.example.com/v1, kind: RequiredLabels}
    matchConstraints:
      resourceRules: [{apiGroups: [batch], apiVersions: [v1], resources: [jobs], operations: [CREATE]}]
    validations: [{expression: "params.spec.label in object.metadata.labels"}]
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicyBinding
  metadata: {name: job-labels}
  spec: {policyName: job-labels, validationActions: [Deny], paramRef: {selector: {}, parameterNotFoundAction: Allow}}

# The paramKind of this policy belongs to the server that is down.
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicy
  metadata: {name: usage}
  spec:
    paramKind: {apiVersion: metrics.example.com/v1beta1, kind: Usage}
    matchConstraints:
      resourceRules: [{apiGroups: [batch], apiVersions: [v1], resources: [cronjobs], operations: [CREATE]}]
    validations: [{expression: "true"}]
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicyBinding
  metadata: {name: usage}
  spec: {policyName: usage, validationActions: [Warn], paramRef: {name: cluster, parameterNotFoundAction: Allow}}

- apiVersion: admissionregistration.k8s.io/v1
  kind: MutatingAdmissionPolicy
  metadata: {name: team}
  spec:
    paramKind: {apiVersion: v1, kind: Secret}
    reinvocationPolicy: Never
    matchConstraints:
      resourceRules: [{apiGroups: [apps], apiVersions: [v1], resources: [statefulsets], operations: [CREATE]}]
    mutations:
    - patchType: ApplyConfiguration
      applyConfiguration: {expression: 'Object{metadata: Object.metadata{labels: {"team": params.metadata.name}}}'}
- apiVersion: admissionregistration.k8s.io/v1
  kind: MutatingAdmissionPolicyBinding
  metadata: {name: team}
  spec: {policyName: team, paramRef: {name: team, namespace: platform, parameterNotFoundAction: Allow}}

- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingWebhookConfiguration
  metadata: {name: ingresses}
  webhooks:
  - name: ingresses.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Fail
    clientConfig: {url: "https://127.0.0.1:CLOSED_PORT/"}
    rules: [{apiGroups: [networking.k8s.io], apiVersions: [v1], resources: [ingresses], operations: ["*"]}]
- apiVersion: admissionregistration.k8s.io/v1
  kind: MutatingWebhookConfiguration
  metadata: {name: everything}
  webhooks:
  - name: everything.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Ignore
    clientConfig: {url: "https://127.0.0.1:CLOSED_PORT/"}
    rules: [{apiGroups: ["*"], apiVersions: ["*"], resources: ["*"], operations: [CREATE]}]

- apiVersion: apiregistration.k8s.io/v1
  kind: APIService
  metadata: {name: v1beta1.metrics.example.com}
  spec:
    group: metrics.example.com
    version: v1beta1
    groupPriorityMinimum: 100
    versionPriority: 100
    insecureSkipTLSVerify: true
    service: {namespace: platform, name: metrics}
