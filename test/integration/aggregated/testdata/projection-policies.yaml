# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Changes the spec of a copy differently on every write.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: mutated-copy}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [mutated-copy, mutated-guarded], operations: [CREATE, UPDATE]}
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
