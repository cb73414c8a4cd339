# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Installs the chart with Argo CD. See docs/operations/helm-values.md#argo-cd-and-helm-template.
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: pinnace
  namespace: argocd
spec:
  project: default
  source:
    # Replace this with your copy of the repository.
    repoURL: https://git.example.com/pinnace.git
    targetRevision: HEAD
    path: artifacts/charts/pinnace
    helm:
      valuesObject:
        image: {repository: pinnace, tag: dev}
        # To give pods certificates, on Kubernetes 1.37 or later, add defaultPodSigner: true.
        # If the project may not manage FlowSchemas and PriorityLevelConfigurations, add priorityLevels: {enabled: false}.
  destination:
    server: https://kubernetes.default.svc
    namespace: pinnace-system
  # Each rendering has new certificates for etcd. With RespectIgnoreDifferences, the first ones stay.
  ignoreDifferences:
  - {kind: Secret, name: pinnace-etcd-server, jsonPointers: [/data]}
  - {kind: Secret, name: pinnace-etcd-client, jsonPointers: [/data]}
  syncPolicy:
    automated: {prune: true}
    syncOptions:
    - CreateNamespace=true
    - RespectIgnoreDifferences=true
