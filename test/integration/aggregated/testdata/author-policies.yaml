# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Each policy selects the source that has its name, and that source's native twin.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: flux}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [flux, flux-native], operations: [UPDATE, DELETE]}
  matchConditions: [{name: developer, expression: '"developers" in request.userInfo.groups'}]
  validations:
  - {expression: '!oldObject.metadata.?labels["kustomize.toolkit.fluxcd.io/name"].hasValue()', message: Flux manages this}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: flux}
spec: {policyName: flux, validationActions: [Deny]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: annotations}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [annotations, annotations-native], operations: [UPDATE]}
  matchConditions: [{name: developer, expression: '"developers" in request.userInfo.groups'}]
  validations:
  - {expression: object.metadata.annotations == oldObject.metadata.annotations, message: keep the annotations}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: annotations}
spec: {policyName: annotations, validationActions: [Deny]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: options}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [options, options-native], operations: [CREATE, UPDATE]}
  validations:
  - {expression: 'request.options.?fieldManager.orValue("") != "by-hand"', message: use the pipeline}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: options}
spec: {policyName: options, validationActions: [Deny]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: named}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [named, named-native], operations: [CREATE]}
  validations:
  - {expression: 'false', messageExpression: 'request.userInfo.username + " may not do this"'}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: named}
spec: {policyName: named, validationActions: [Deny]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: audited}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [audited, audited-native], operations: [CREATE]}
  matchConditions: [{name: developer, expression: '"developers" in request.userInfo.groups'}]
  validations:
  - {expression: 'false', message: a developer wrote this}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: audited}
spec: {policyName: audited, validationActions: [Audit]}
---
# Its finding has the same key in the audit event.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: audited-renamed}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps.pinnace.dev], apiVersions: [v1], resources: [daemonsets], resourceNames: [audited, audited-native], operations: [CREATE]}
  matchConditions: [{name: developer, expression: '"developers" in request.userInfo.groups'}]
  validations:
  - {expression: 'false', message: a source was written}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: audited-renamed}
spec: {policyName: audited-renamed, validationActions: [Audit]}
---
# Ignores the user, but needs a label that the copy lacks.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: tracked}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [tracked, tracked-native], operations: [CREATE]}
  validations:
  - {expression: '!object.metadata.?labels["app.kubernetes.io/instance"].hasValue()', message: no instances}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: tracked}
spec: {policyName: tracked, validationActions: [Deny]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: confined}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [confined, confined-native], operations: [CREATE, UPDATE]}
  matchConditions: [{name: developer, expression: '"developers" in request.userInfo.groups'}]
  reinvocationPolicy: Never
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        [JSONPatch{op: "add", path: "/spec/template/spec/nodeSelector", value: {"pool": "developers"}}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: confined}
spec: {policyName: confined}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: confined-later}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [confined-later, confined-later-native], operations: [UPDATE]}
  matchConditions: [{name: developer, expression: '"developers" in request.userInfo.groups'}]
  reinvocationPolicy: Never
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        [JSONPatch{op: "add", path: "/spec/template/spec/nodeSelector", value: {"pool": "developers"}}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: confined-later}
spec: {policyName: confined-later}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: non-root}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [non-root, non-root-native], operations: [CREATE]}
  reinvocationPolicy: Never
  mutations:
  - patchType: ApplyConfiguration
    applyConfiguration:
      expression: >-
        Object{spec: Object.spec{template: Object.spec.template{spec: Object.spec.template.spec{
        securityContext: Object.spec.template.spec.securityContext{runAsNonRoot: true}, serviceAccountName: "default"}}}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: non-root}
spec: {policyName: non-root}
---
# Gives Pinnace another value than the author.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: per-user}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [per-user, per-user-native], operations: [CREATE, UPDATE]}
  reinvocationPolicy: Never
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        [JSONPatch{op: "add", path: "/spec/template/spec/nodeSelector", value: {"system": string(request.userInfo.username.startsWith("system:"))}}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: per-user}
spec: {policyName: per-user}
---
# These two are not idempotent. The second is in --daemonset-exempt-webhooks.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: prefixed}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [prefixed, prefixed-native], operations: [CREATE]}
  reinvocationPolicy: Never
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        [JSONPatch{op: "add", path: "/spec/template/spec/containers/0/image", value: "mirror/" + object.spec.template.spec.containers[0].image}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: prefixed}
spec: {policyName: prefixed}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: prefixed-exempt}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [prefixed-exempt, prefixed-exempt-native], operations: [CREATE]}
  reinvocationPolicy: Never
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        [JSONPatch{op: "add", path: "/spec/template/spec/containers/0/image", value: "mirror/" + object.spec.template.spec.containers[0].image}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: prefixed-exempt}
spec: {policyName: prefixed-exempt}
---
# Pinnace may not read the parameters of the remaining policies.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: unreadable-denying}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [unreadable-denying, unreadable-denying-native], operations: [CREATE]}
  failurePolicy: Ignore
  paramKind: {apiVersion: v1, kind: ServiceAccount}
  matchConditions: [{name: developer, expression: '"developers" in request.userInfo.groups'}]
  validations:
  - {expression: '!object.spec.template.spec.?hostPID.orValue(false)'}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: unreadable-denying}
spec: {policyName: unreadable-denying, validationActions: [Deny], paramRef: {namespace: pinnace-system, name: pinnace, parameterNotFoundAction: Allow}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: unreadable-warning}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [unreadable-warning, unreadable-warning-native], operations: [CREATE]}
  failurePolicy: Ignore
  paramKind: {apiVersion: v1, kind: ServiceAccount}
  matchConditions: [{name: developer, expression: '"developers" in request.userInfo.groups'}]
  validations:
  - {expression: 'false'}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: unreadable-warning}
spec: {policyName: unreadable-warning, validationActions: [Warn], paramRef: {namespace: pinnace-system, name: pinnace, parameterNotFoundAction: Allow}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: unreadable-mutating}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [unreadable-mutating, unreadable-mutating-native], operations: [CREATE]}
  failurePolicy: Ignore
  paramKind: {apiVersion: v1, kind: ServiceAccount}
  matchConditions: [{name: developer, expression: '"developers" in request.userInfo.groups'}]
  reinvocationPolicy: Never
  mutations:
  - patchType: ApplyConfiguration
    applyConfiguration:
      expression: >-
        Object{spec: Object.spec{minReadySeconds: 7}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: unreadable-mutating}
spec: {policyName: unreadable-mutating, paramRef: {namespace: pinnace-system, name: pinnace, parameterNotFoundAction: Allow}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: unreadable-for-all}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [unreadable-for-all, unreadable-for-all-native], operations: [CREATE]}
  paramKind: {apiVersion: v1, kind: ServiceAccount}
  reinvocationPolicy: Never
  mutations:
  - patchType: ApplyConfiguration
    applyConfiguration:
      expression: >-
        Object{spec: Object.spec{minReadySeconds: 7}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: unreadable-for-all}
spec: {policyName: unreadable-for-all, paramRef: {namespace: pinnace-system, name: pinnace, parameterNotFoundAction: Allow}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: unreadable-certificates}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [certificates.pinnace.dev, pki.pinnace.dev], apiVersions: ["*"], resources: ["*"], operations: [CREATE]}
  failurePolicy: Ignore
  paramKind: {apiVersion: v1, kind: ServiceAccount}
  validations:
  - {expression: 'true'}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: unreadable-certificates}
spec: {policyName: unreadable-certificates, validationActions: [Deny], paramRef: {namespace: pinnace-system, name: pinnace, parameterNotFoundAction: Allow}}
