{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{/* A priority level and its FlowSchema, up to the rules. artifacts/components/priority-levels explains the settings. */}}
{{- define "pinnace.priorityLevel" -}}
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
{{ include "pinnace.metadata" (list .root .name) }}
spec:
  type: Limited
  limited:
    nominalConcurrencyShares: {{ .shares }}
    lendablePercent: 0
    limitResponse:
      type: Queue
      queuing: {queues: 64, handSize: 6, queueLengthLimit: 100}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
{{ include "pinnace.metadata" (list .root .name) }}
spec:
  matchingPrecedence: 850
  priorityLevelConfiguration: {name: {{ .name }}}
  distinguisherMethod: {type: ByNamespace}
  rules:
  - subjects:
    - kind: ServiceAccount
      serviceAccount: {name: pinnace, namespace: {{ .root.Release.Namespace | quote }}}
    resourceRules:
{{- end }}

{{- if (.Values.priorityLevels).enabled }}
{{ include "pinnace.priorityLevel" (dict "root" $ "name" "pinnace-reviews" "shares" 5) }}
    - apiGroups: [authentication.k8s.io, authorization.k8s.io]
      resources: [selfsubjectaccessreviews, subjectaccessreviews, tokenreviews]
      verbs: [create]
      clusterScope: true
    - apiGroups: [""]
      resources: [namespaces]
      verbs: [get]
      namespaces: ["*"]
    - apiGroups: [coordination.k8s.io]
      resources: [leases]
      verbs: [create, get, update]
      namespaces: [{{ .Release.Namespace | quote }}]
    {{- range .Values.policyParameters }}
    - apiGroups: [{{ .apiGroup | default "" | quote }}]
      resources: [{{ quote .resource }}]
      verbs: [get, list, watch]
      clusterScope: true
      namespaces: ["*"]
    {{- end }}
{{- if .Values.daemonSetNamespaces }}
---
{{ include "pinnace.priorityLevel" (dict "root" $ "name" "pinnace-projection" "shares" 10) }}
    - apiGroups: [apps]
      resources: [daemonsets]
      verbs: ["*"]
      namespaces: ["*"]
{{- end }}
{{- end }}
