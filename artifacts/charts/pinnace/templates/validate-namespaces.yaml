{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- /*
Helm would apply a part of an upgrade before it fails on a RoleBinding. A parent chart may create the namespaces itself. An installer
may be unable to read Namespaces, so only one that lacks its RoleBinding is looked up.
*/}}
{{- $values := dict }}
{{- range .Values.policyParameters }}{{ with .namespace }}{{ $_ := set $values . "policyParameters" }}{{ end }}{{ end }}
{{- range .Values.daemonSetNamespaces }}{{ $_ := set $values . "daemonSetNamespaces" }}{{ end }}
{{- $bindings := dict "policyParameters" "pinnace:policy-parameters" "daemonSetNamespaces" "pinnace:daemonsets" }}
{{- /* Unlike .Release.IsUpgrade, this is false wherever "lookup" does not work. */}}
{{- $isUpgrade := lookup "v1" "Service" .Release.Namespace "pinnace" }}
{{- if and $isUpgrade (not (contains "/charts/" .Template.Name)) }}
{{- range $name, $value := omit $values .Release.Namespace }}
{{- if not (lookup "rbac.authorization.k8s.io/v1" "RoleBinding" $name (get $bindings $value)) }}
{{- if ne (lookup "v1" "Namespace" "" $name | dig "status" "phase" "") "Active" }}
{{- fail (printf "the namespace %q does not exist or is being deleted: create it, or remove it from %s" $name $value) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
