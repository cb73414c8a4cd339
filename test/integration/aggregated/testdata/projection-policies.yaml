# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Changes the spec of a copy differently on every write.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: mutated-copy}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [mutated-copy, mutated-guarded, mutated-raced], operations: [CREATE, UPDATE]}
  reinvocationPolicy: Never
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: '[JSONPatch{op: "add", path: "/spec/minReadySeconds", value: oldObject == null ? 1 : oldObject.spec.minReadySeconds + 1}]'
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: mutated-copy}
spec: {policyName: mutated-copy}
---
# Changes a source after its author has sent it.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: mutated-source}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps.pinnace.dev], apiVersions: [v1], resources: [daemonsets], resourceNames: [mutated-source], operations: [CREATE]}
  reinvocationPolicy: Never
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: '[JSONPatch{op: "add", path: "/spec/template/spec/containers/0/image", value: "agent:mutated"}]'
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: mutated-source}
spec: {policyName: mutated-source}
---
# Adds a label to every status write, including the controller's.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: mutated-status}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps.pinnace.dev], apiVersions: [v1], resources: [daemonsets/status], resourceNames: [mutated-status], operations: [UPDATE]}
  reinvocationPolicy: Never
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: '[JSONPatch{op: "add", path: "/metadata/labels", value: {"injected": "true"}}]'
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: mutated-status}
spec: {policyName: mutated-status}
---
# Rejects one image in a copy.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: rejected}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [rejected], operations: [CREATE, UPDATE]}
  validations:
  - {expression: 'object.spec.template.spec.containers[0].image != "agent:2"', message: this image is banned}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: rejected}
spec: {policyName: rejected, validationActions: [Deny]}
---
# Changes the pod template of a copy only when it is created.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: mutated-once}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [mutated-once, mutated-restart], operations: [CREATE]}
  reinvocationPolicy: Never
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: '[JSONPatch{op: "add", path: "/spec/template/spec/containers/0/image", value: "agent:mutated"}]'
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: mutated-once}
spec: {policyName: mutated-once}
---
# Requires an annotation on a copy.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: annotated}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [annotated], operations: [CREATE, UPDATE]}
  validations:
  - {expression: 'object.metadata.?annotations.owner.hasValue()', message: name an owner}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: annotated}
spec: {policyName: annotated, validationActions: [Deny]}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: limits.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: limits, kind: Limit}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
# Rejects a DaemonSet while a parameter exists.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: parameters}
spec:
  paramKind: {apiVersion: example.com/v1, kind: Limit}
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps, apps.pinnace.dev], apiVersions: [v1], resources: [daemonsets], resourceNames: [parameters], operations: [CREATE]}
  validations:
  - {expression: 'false', message: a limit exists}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: parameters}
spec: {policyName: parameters, validationActions: [Deny], paramRef: {selector: {}, parameterNotFoundAction: Allow}}
---
# Refuses the tag latest.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: latest}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], operations: [CREATE, UPDATE]}
  validations:
  - {expression: 'object.spec.template.spec.containers[0].image != "agent:latest"', message: pin the image}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: latest}
spec: {policyName: latest, validationActions: [Deny]}
---
# Warns about each write, which shows whether the host was asked.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: warned}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [warned], operations: [CREATE, UPDATE]}
  validations:
  - {expression: 'false', message: the host was asked}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: warned}
spec: {policyName: warned, validationActions: [Warn]}
---
# Refuses a deletion.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: protected}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [warned], operations: [DELETE]}
  validations:
  - {expression: 'false', message: never delete this}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: protected}
spec: {policyName: protected, validationActions: [Deny]}
---
# Requires a recommended label.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: instance}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [instance], operations: [CREATE, UPDATE]}
  validations:
  - {expression: 'object.metadata.?labels["app.kubernetes.io/instance"].hasValue()', message: name an instance}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: instance}
spec: {policyName: instance, validationActions: [Deny]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: developer}
rules:
- {apiGroups: [apps, apps.pinnace.dev], resources: [daemonsets, daemonsets/status], verbs: ["*"]}
- {apiGroups: [""], resources: [secrets], verbs: ["*"]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: developer}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: developer}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: developers}]
---
# Rules that depend on the user, by a group and by a permission.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: developers}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], operations: [CREATE, UPDATE, DELETE]}
  matchConditions:
  - {name: developer, expression: '"developers" in request.userInfo.groups'}
  validations:
  - {expression: 'object == null || !object.spec.template.spec.?hostNetwork.orValue(false)', reason: Forbidden, message: not on the host network}
  - expression: >-
      ![object, oldObject].exists(o, o != null && o.metadata.?labels.tier.hasValue()) || authorizer.group("").resource("nodes").check("patch").allowed()
    message: tiers are for administrators
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: developers}
spec: {policyName: developers, validationActions: [Deny]}
---
# Ignores the user, and has a parameter that Pinnace may not read.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: unreadable}
spec:
  paramKind: {apiVersion: v1, kind: ServiceAccount}
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], operations: ["*"]}
  validations:
  - {expression: 'params.metadata.namespace != request.namespace'}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: unreadable}
spec: {policyName: unreadable, validationActions: [Deny], paramRef: {namespace: pinnace-system, name: pinnace, parameterNotFoundAction: Allow}}
