# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Argo CD's health check for renamed DaemonSets. If you use another group suffix, change the key. To add it:
#
#   kubectl patch configmap argocd-cm -n argocd --patch-file=artifacts/examples/argocd-health.yaml
data:
  resource.customizations.health.apps.pinnace.dev_DaemonSet: |
    local status = obj.status or {}
    local conditions = {}
    for _, condition in ipairs(status.conditions or {}) do
      conditions[condition.type] = condition
    end
    local ready, stalled = conditions.Ready, conditions.Stalled

    if stalled and stalled.status == "True" then
      return {status = "Degraded", message = stalled.message}
    end
    if not ready then
      return {status = "Progressing", message = "Waiting for Pinnace. Is --daemonset-namespaces set?"}
    end
    if status.observedGeneration ~= obj.metadata.generation then
      return {status = "Progressing", message = ready.message}
    end
    -- As for apps/v1, do not wait for somebody to delete the pods.
    local onDelete = obj.spec.updateStrategy.type == "OnDelete" and ready.reason == "RollingOut"
    if ready.status == "True" or onDelete then
      return {status = "Healthy", message = ready.message}
    end
    return {status = "Progressing", message = ready.message}
