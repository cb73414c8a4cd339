# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# The renamed overlay with example signers, and with DaemonSets that run pods in the namespace demo, which must exist.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../renamed
components:
- ../../components/signers
- ../../components/pod-signers
- ../../components/daemonsets
# Creates each priority level before its FlowSchema. An overlay that is based on this one must repeat these options.
sortOptions:
  order: legacy
  legacySortOptions:
    orderFirst: [Namespace, PriorityLevelConfiguration]
    orderLast: [StatefulSet, Deployment]
