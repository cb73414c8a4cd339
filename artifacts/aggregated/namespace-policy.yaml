# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Refuses to delete the namespace, which "kubectl delete -k" without a selector does first. That command goes on to delete this
# policy, so a finalizer keeps it in force for the next attempt. Like the namespace, it outlives an installation.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: pinnace-aggregated-namespace
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
  finalizers: [pinnace.dev/protected]
spec:
  matchConstraints:
    objectSelector:
      matchLabels:
        pinnace.dev/protected: aggregated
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
      "kubectl delete -k". To delete them, remove the namespace's label pinnace.dev/protected, and run "kubectl delete namespace"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: pinnace-aggregated-namespace
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
  finalizers: [pinnace.dev/protected]
spec:
  policyName: pinnace-aggregated-namespace
  validationActions: [Deny]
