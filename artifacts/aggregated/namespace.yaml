# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# The namespace outlives an installation, because it has the CA keys and the volumes. So it lacks the label app.kubernetes.io/name, by
# which an uninstallation selects. Keep it in the kustomization: a tool that prunes would otherwise delete it.
apiVersion: v1
kind: Namespace
metadata:
  name: pinnace-system
  labels:
    pod-security.kubernetes.io/enforce: restricted
    # Warn when applying a workload whose pods would be rejected.
    pod-security.kubernetes.io/warn: restricted
    # See namespace-policy.yaml.
    pinnace.dev/protected: aggregated
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
