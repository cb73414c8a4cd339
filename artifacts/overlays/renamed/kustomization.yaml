# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Serves the renamed API groups alongside the cluster's own, with a dedicated etcd.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../aggregated
components:
- ../../components/renamed
- ../../components/etcd
# Creates each priority level before its FlowSchema. An overlay that is based on this one must repeat these options.
sortOptions:
  order: legacy
  legacySortOptions:
    orderFirst: [Namespace, PriorityLevelConfiguration]
    orderLast: [StatefulSet, Deployment]
