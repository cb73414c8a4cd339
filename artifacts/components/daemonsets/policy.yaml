# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

# Refuses the changes to a copy that Pinnace would revert. It is no security boundary, so it ignores its own errors.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: pinnace-daemonset-copies
  labels:
    app.kubernetes.io/name: pinnace
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
    - apiGroups: [apps]
      apiVersions: [v1]
      resources: [daemonsets]
      operations: [UPDATE, DELETE]
    objectSelector:
      matchExpressions:
      - {key: projection.pinnace.dev/source-uid, operator: Exists}
  matchConditions:
  # A request that removes the label detaches the copy.
  - name: stays-a-copy
    expression: >-
      [oldObject, object].all(o, o == null || o.metadata.?labels['projection.pinnace.dev/source-uid'].hasValue())
  # A DaemonSet that was made from the YAML of a copy has the label too. But it names another source, or Pinnace has not written it.
  - name: names-its-source
    expression: >-
      oldObject.metadata.?annotations['projection.pinnace.dev/source'].optMap(s, s.endsWith('/' + oldObject.metadata.name)).orValue(true)
  - name: written-by-pinnace
    expression: >-
      !has(oldObject.metadata.managedFields) || oldObject.metadata.managedFields.exists(f, f.?manager.orValue('') == 'pinnace-projection')
  # The garbage collector must be able to remove finalizers, even if a webhook changes the spec in that request.
  - name: not-terminating
    expression: '!has(oldObject.metadata.deletionTimestamp)'
  # Pinnace updates with its field manager, and deletes with preconditions, as the garbage collector does.
  - name: not-from-pinnace
    expression: >-
      request.options.?fieldManager.orValue('') != 'pinnace-projection' && !has(request.options.preconditions)
  variables:
  - name: source
    expression: oldObject.metadata.?annotations['projection.pinnace.dev/source'].orValue('its source')
  # The keys that are from the source. A copy that v0.6.0 wrote does not list them, so all its pod labels count.
  # Its pod annotations do not, because a tool must be able to change the one that it added for an earlier restart.
  - name: copied
    expression: >-
      oldObject.metadata.?annotations['projection.pinnace.dev/copied-keys'].optMap(keys, keys.split(',')).orValue(
      oldObject.spec.template.?metadata.labels.orValue({}).map(k, 'pod-label:' + k))
  # The old and the new spec, without the labels and annotations that others may set in the pod template.
  - name: specs
    expression: >-
      [oldObject, object].map(o, [
      dyn(o.spec.?minReadySeconds.orValue(0)), dyn(o.spec.revisionHistoryLimit), dyn(o.spec.updateStrategy), dyn(o.spec.template.spec),
      dyn(o.spec.template.?metadata.labels.orValue({}).transformMap(k, v, ('pod-label:' + k) in variables.copied, v)),
      dyn(o.spec.template.?metadata.annotations.orValue({}).transformMap(k, v,
      ('pod-annotation:' + k) in variables.copied && k != 'kubectl.kubernetes.io/restartedAt', v))])
  validations:
  - expression: object == null || variables.specs[0] == variables.specs[1]
    reason: Forbidden
    messageExpression: >-
      'this DaemonSet is a copy, and Pinnace would revert the change. Change ' + variables.source +
      ' instead, or detach the copy by removing its label projection.pinnace.dev/source-uid'
  - expression: object != null || has(namespaceObject.metadata.deletionTimestamp)
    reason: Forbidden
    messageExpression: >-
      'this DaemonSet is a copy, and Pinnace would recreate it and its pods. To stop them, delete ' + variables.source +
      ' instead. If that is gone, first detach the copy by removing its label projection.pinnace.dev/source-uid'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: pinnace-daemonset-copies-update
  labels:
    app.kubernetes.io/name: pinnace
spec:
  policyName: pinnace-daemonset-copies
  validationActions: [Deny]
  matchResources:
    resourceRules:
    - apiGroups: [apps]
      apiVersions: [v1]
      resources: [daemonsets]
      operations: [UPDATE]
    namespaceSelector:
      matchExpressions:
      - key: kubernetes.io/metadata.name
        operator: In
        values: [demo]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: pinnace-daemonset-copies-delete
  labels:
    app.kubernetes.io/name: pinnace
spec:
  policyName: pinnace-daemonset-copies
  validationActions: [Deny]
  matchResources:
    resourceRules:
    - apiGroups: [apps]
      apiVersions: [v1]
      resources: [daemonsets]
      operations: [DELETE]
    namespaceSelector:
      matchExpressions:
      - key: kubernetes.io/metadata.name
        operator: In
        values: [demo]
