# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# The native copies of DaemonSets, which can wait for slow webhooks. Only --daemonset-namespaces needs this level.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata:
  name: pinnace-projection
  labels:
    app.kubernetes.io/name: pinnace
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
spec:
  type: Limited
  limited:
    nominalConcurrencyShares: 10
    lendablePercent: 0
    limitResponse:
      type: Queue
      queuing: {queues: 64, handSize: 6, queueLengthLimit: 100}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: pinnace-projection
  labels:
    app.kubernetes.io/name: pinnace
spec:
  matchingPrecedence: 850
  priorityLevelConfiguration: {name: pinnace-projection}
  distinguisherMethod: {type: ByNamespace}
  rules:
  - subjects:
    - kind: ServiceAccount
      serviceAccount: {name: pinnace, namespace: pinnace-system}
    resourceRules:
    - apiGroups: [apps]
      resources: [daemonsets]
      verbs: ["*"]
      namespaces: ["*"]
