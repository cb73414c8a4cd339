# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# The first revision of the DaemonSet in daemonset.yaml, as the DaemonSet controller would record it. Replace OWNER with that
# DaemonSet's UID: "kubectl rollout history" lists only the revisions that it owns.
apiVersion: apps/v1
kind: ControllerRevision
metadata:
  name: agent-1
  namespace: demo
  labels: {app: agent}
  annotations:
    kubernetes.io/change-cause: first rollout
  ownerReferences:
  - apiVersion: apps/v1
    kind: DaemonSet
    name: agent
    uid: OWNER
    controller: true
    blockOwnerDeletion: true
revision: 1
data:
  spec:
    template:
      $patch: replace
      metadata:
        labels: {app: agent}
      spec:
        containers:
        - name: agent
          image: registry.example/agent:1.0
