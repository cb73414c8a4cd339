# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# The base for aggregated mode. An overlay adds one component for the API groups and one for etcd.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- namespace.yaml
- namespace-policy.yaml
- rbac
- service.yaml
- deployment.yaml
- poddisruptionbudget.yaml
- networkpolicy.yaml
components:
- ../components/priority-levels
