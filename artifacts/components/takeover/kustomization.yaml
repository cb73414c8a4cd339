# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Serves certificates.k8s.io/v1 in place of kube-apiserver, and pki.pinnace.dev.
# It ends with Kubernetes 1.38. Configure the control plane first: docs/operations/takeover.md.
# Applied earlier, it hides the cluster's CSRs at once, and the next restart of kube-apiserver deletes the APIService.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- apiservices.yaml
- certificate-roles.yaml
- rbac.yaml
