# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Standalone mode: an independent API server that runs in a cluster but does not use the cluster's API, unless you add
# components/pod-logins.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- namespace.yaml
- namespace-policy.yaml
- service.yaml
- statefulset.yaml
- networkpolicy.yaml
