# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Removes the priority levels, for an installer who may not manage them. Have an administrator apply ../priority-levels instead.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target:
    group: flowcontrol.apiserver.k8s.io
    name: pinnace-(reviews|projection)
  patch: |
    $patch: delete
    apiVersion: flowcontrol.apiserver.k8s.io/v1
    kind: FlowSchema
    metadata:
      name: any
