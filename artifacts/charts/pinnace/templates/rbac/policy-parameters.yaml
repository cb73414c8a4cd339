{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- /* The rules by namespace. Those under "" are cluster-wide. */}}
{{- $rules := dict }}
{{- range $i, $entry := .Values.policyParameters }}
{{- if eq $.Values.mode "standalone" }}
{{- fail "policyParameters requires aggregated mode: a standalone server does not apply the cluster's policies" }}
{{- end }}
{{- $group := .apiGroup | default "" }}
{{- if or (eq $group "core") (regexMatch "^v[0-9]+((alpha|beta)[0-9]+)?$" $group) }}
{{- fail (printf "policyParameters[%d].apiGroup is %q, which is not an API group: omit it for the core group" $i $group) }}
{{- end }}
{{- if and (eq .resource "*") (not $group) }}
{{- fail (printf "policyParameters[%d].resource \"*\" requires an apiGroup: in the core group, it would include Secrets" $i) }}
{{- end }}
{{- if eq (.name | default "") "*" }}
{{- fail (printf "policyParameters[%d].name cannot be \"*\": omit it to allow every name" $i) }}
{{- end }}
{{- $rule := dict "apiGroups" (list $group) "resources" (list .resource) "verbs" (list "get" "list" "watch") }}
{{- with .name }}{{ $_ := set $rule "resourceNames" (list .) }}{{ end }}
{{- $namespace := .namespace | default "" }}
{{- $_ := set $rules $namespace (append (get $rules $namespace | default list) $rule | uniq) }}
{{- end }}
{{- range $namespace, $list := $rules }}
{{- $kind := empty $namespace | ternary "ClusterRole" "Role" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
{{ include "pinnace.metadata" (list $ "pinnace:policy-parameters" $namespace | compact) }}
rules: {{- toYaml $list | nindent 0 }}
---
{{ include "pinnace.binding" (dict "root" $ "kind" $kind "name" "pinnace:policy-parameters" "namespace" $namespace) }}
{{- end }}
