# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Argo CD's settings for renamed DaemonSets, as a patch for the ConfigMap argocd-cm. If you use another group suffix, change the keys.
# Restart the application controller too: see "Argo CD" in docs/operations/daemonsets.md.
data:
  # The server drops "hostNetwork: false", and stores "cpu: 1000m" as "1". Argo CD expects that only in types that it knows.
  resource.customizations.knownTypeFields.apps.pinnace.dev_DaemonSet: |
    - field: spec.template
      type: core/v1/PodTemplateSpec
  # The same for the empty values outside the template. No stored value matches, so this hides no change.
  resource.customizations.ignoreDifferences.apps.pinnace.dev_DaemonSet: |
    jqPathExpressions:
    - .spec.minReadySeconds | select(. == 0)
    - .spec.selector[] | select(length == 0)
    - .spec.updateStrategy[]? | select(length == 0)
    - .spec.updateStrategy | select(length == 0)
    - .metadata[] | select(length == 0)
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
