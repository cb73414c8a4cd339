# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Serves certificates.k8s.io/v1 in place of kube-apiserver. Configure the control plane first: docs/operations/aggregated.md#takeover.
# Apply it after that flag is set: before, it takes the cluster's requests away at once, and the next start of kube-apiserver deletes it.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- apiservices.yaml
- rbac.yaml
