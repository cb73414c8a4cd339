# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Reserves a part of kube-apiserver's capacity for the requests that Pinnace needs to serve yours. See
# docs/operations/aggregated.md#priority-levels. ../../aggregated includes it.
#
# The levels lend nothing, because kube-apiserver takes up to 10 seconds to return lent seats. Their precedence comes before that of
# service accounts, also those in kube-system. They are not exempt, which some providers refuse.
#
# Some clusters refuse a FlowSchema whose level does not exist. The sync waves create the levels first under Argo CD. For kubectl, the
# outermost kustomization needs sortOptions, because kustomize's default order has FlowSchemas first.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- projection.yaml
- reviews.yaml
sortOptions:
  order: fifo
