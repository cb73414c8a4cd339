# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# The quick requests that Pinnace sends while it serves one, and the Leases of its leader.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata:
  name: pinnace-reviews
  labels:
    app.kubernetes.io/name: pinnace
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
spec:
  type: Limited
  limited:
    nominalConcurrencyShares: 5
    lendablePercent: 0
    limitResponse:
      type: Queue
      queuing: {queues: 64, handSize: 6, queueLengthLimit: 100}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: pinnace-reviews
  labels:
    app.kubernetes.io/name: pinnace
spec:
  matchingPrecedence: 850
  priorityLevelConfiguration: {name: pinnace-reviews}
  distinguisherMethod: {type: ByNamespace}
  rules:
  - subjects:
    - kind: ServiceAccount
      serviceAccount: {name: pinnace, namespace: pinnace-system}
    resourceRules:
    - apiGroups: [authentication.k8s.io, authorization.k8s.io]
      resources: [selfsubjectaccessreviews, subjectaccessreviews, tokenreviews]
      verbs: [create]
      clusterScope: true
      # kube-apiserver would return null here, which Argo CD takes for a difference.
      namespaces: ["*"]
    # kube-apiserver treats the read of a Namespace as a request in that namespace.
    - apiGroups: [""]
      resources: [namespaces]
      verbs: [get]
      namespaces: ["*"]
    - apiGroups: [""]
      resources: [resourcequotas, resourcequotas/status]
      verbs: [list, update]
      namespaces: ["*"]
    - apiGroups: [coordination.k8s.io]
      resources: [leases]
      verbs: [create, get, update]
      namespaces: [pinnace-system]
