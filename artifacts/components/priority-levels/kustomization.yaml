# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Reserves a part of kube-apiserver's capacity for the requests that Pinnace needs to serve yours. See
# docs/operations/aggregated.md#priority-levels. No overlay includes it, because it needs permission for two more kinds.
#
# The levels lend nothing, because kube-apiserver takes up to 10 seconds to return lent seats. Their precedence comes before that of
# service accounts, also those in kube-system. They are not exempt, which some providers refuse.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- projection.yaml
- reviews.yaml
