# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Serves certificates.k8s.io/v1 in place of kube-apiserver, with an existing etcd.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../aggregated
components:
- ../../components/takeover
- ../../components/external-etcd
configMapGenerator:
- name: pinnace-etcd
  namespace: pinnace-system
  literals:
  - servers=https://etcd.example:2379
  - prefix=/pinnace
  options:
    labels:
      app.kubernetes.io/name: pinnace
# Creates each priority level before its FlowSchema. An overlay that is based on this one must repeat these options.
sortOptions:
  order: legacy
  legacySortOptions:
    orderFirst: [Namespace, PriorityLevelConfiguration]
    orderLast: [StatefulSet, Deployment]
