# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Refuses to delete the namespace, which "kubectl delete -k" without a selector does first.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: pinnace-standalone-namespace
  labels:
    app.kubernetes.io/name: pinnace
spec:
  matchConstraints:
    objectSelector:
      matchLabels:
        pinnace.dev/protected: standalone
    resourceRules:
    - apiGroups: [""]
      apiVersions: [v1]
      resources: [namespaces]
      operations: [DELETE]
      scope: "*"
  validations:
  # The namespace controller finishes a deletion that began before this policy existed.
  - expression: has(oldObject.metadata.deletionTimestamp)
    reason: Forbidden
    message: >-
      this namespace has Pinnace's CA keys and volumes. To uninstall and keep them, always add --selector=app.kubernetes.io/name to
      "kubectl delete -k". To delete them, first remove the namespace's label pinnace.dev/protected
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: pinnace-standalone-namespace
  labels:
    app.kubernetes.io/name: pinnace
spec:
  policyName: pinnace-standalone-namespace
  validationActions: [Deny]
