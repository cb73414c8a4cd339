{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{/* Non-empty unless the levels are turned off. A missing value counts as on. */}}
{{- define "pinnace.priorityLevels" -}}
{{- if and (ne .Values.mode "standalone") (ne (toString (.Values.priorityLevels).enabled) "false") }}true{{ end }}
{{- end }}

{{/* A priority level and its FlowSchema, up to the rules. artifacts/components/priority-levels explains the settings. */}}
{{- define "pinnace.priorityLevel" -}}
- apiVersion: flowcontrol.apiserver.k8s.io/v1
  kind: PriorityLevelConfiguration
  {{- include "pinnace.metadata" (list .root .name) | nindent 2 }}
    annotations:
      argocd.argoproj.io/sync-wave: "-1"
  spec:
    type: Limited
    limited:
      nominalConcurrencyShares: {{ .shares }}
      lendablePercent: 0
      limitResponse:
        type: Queue
        queuing: {queues: 64, handSize: 6, queueLengthLimit: 100}
- apiVersion: flowcontrol.apiserver.k8s.io/v1
  kind: FlowSchema
  {{- include "pinnace.metadata" (list .root .name) | nindent 2 }}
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

{{- define "pinnace.priorityLevelItems" -}}
{{ include "pinnace.priorityLevel" (dict "root" $ "name" "pinnace-reviews" "shares" 5) }}
      - apiGroups: [authentication.k8s.io, authorization.k8s.io]
        resources: [selfsubjectaccessreviews, subjectaccessreviews, tokenreviews]
        verbs: [create]
        clusterScope: true
        namespaces: ["*"]
      - apiGroups: [""]
        resources: [namespaces]
        verbs: [get]
        namespaces: ["*"]
      - apiGroups: [""]
        resources: [resourcequotas, resourcequotas/status]
        verbs: [list, update]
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
{{ include "pinnace.priorityLevel" (dict "root" $ "name" "pinnace-projection" "shares" 10) }}
      - apiGroups: [apps]
        resources: [daemonsets]
        verbs: ["*"]
        namespaces: ["*"]
{{- end }}
{{- end }}

{{/*
Non-empty if the object in .item exists outside the release in .root, which Helm would refuse to import. A template cannot catch a
forbidden lookup, but Helm's error quotes the name of the template, so that name is the advice.
*/}}
{{- define "If you may not manage priority levels, set priorityLevels.enabled=false" -}}
{{- with lookup .item.apiVersion .item.kind "" .item.metadata.name }}
{{- $owner := .metadata.annotations | default dict }}
{{- $release := $.root.Release }}
{{- if or (ne (get $owner "meta.helm.sh/release-name") $release.Name) (ne (get $owner "meta.helm.sh/release-namespace") $release.Namespace) }}true{{ end }}
{{- end }}
{{- end }}

{{- if include "pinnace.priorityLevels" . }}
{{- $items := list }}
{{- range include "pinnace.priorityLevelItems" . | fromYamlArray }}
{{- $foreign := include "If you may not manage priority levels, set priorityLevels.enabled=false" (dict "root" $ "item" .) }}
{{- if not $foreign }}{{ $items = append $items . }}{{ end }}
{{- end }}
{{- /* Some clusters refuse a FlowSchema whose level does not exist. Helm sorts documents by kind, but keeps the order within a List. */}}
{{- with $items }}
apiVersion: v1
kind: List
{{- /* Only "helm lint" reads the name. */}}
metadata: {name: pinnace-priority-levels}
items: {{- toYaml . | nindent 0 }}
{{- end }}
{{- end }}
