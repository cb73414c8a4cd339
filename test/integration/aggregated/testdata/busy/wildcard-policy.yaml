# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Gatekeeper generates policies of this form.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: required-labels}
spec:
  failurePolicy: Fail
  paramKind: {apiVersion: constraints.example.com/v1, kind: RequiredLabels}
  matchConstraints:
    resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], resources: ["*"], operations: [CREATE, UPDATE]}]
  matchConditions: [{name: pods, expression: "request.kind.kind == 'Pod' && request.namespace == 'agents'"}]
  validations: [{expression: "params.spec.label in object.metadata.labels"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: required-labels}
spec:
  policyName: required-labels
  validationActions: [Deny]
  paramRef: {name: app, parameterNotFoundAction: Allow}
