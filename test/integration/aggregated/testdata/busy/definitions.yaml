# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: requiredlabels.constraints.example.com}
spec:
  group: constraints.example.com
  scope: Cluster
  names: {kind: RequiredLabels, plural: requiredlabels}
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
