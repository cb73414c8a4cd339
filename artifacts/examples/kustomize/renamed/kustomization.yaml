# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Apply this outermost overlay, and add nothing to it. As a component, it would run before the patches of its parent.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../native]
patches:
- target: {group: apps, kind: DaemonSet}
  patch: |
    - {op: replace, path: /apiVersion, value: apps.pinnace.dev/v1}
