# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# This stands for your existing bases and overlays. They stay apps/v1, for which kustomize knows how to merge containers.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: demo
resources: [daemonset.yaml]
labels:
- pairs: {app: agent}
  includeSelectors: true
patches:
- patch: |
    apiVersion: apps/v1
    kind: DaemonSet
    metadata:
      name: agent
    spec:
      template:
        spec:
          containers:
          - name: agent
            image: busybox:1.37
