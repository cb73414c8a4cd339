{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- /* Helm would apply a part of the release before it fails on a RoleBinding. A parent chart may create the namespaces itself. */}}
{{- $values := dict }}
{{- range .Values.policyParameters }}{{ with .namespace }}{{ $_ := set $values . "policyParameters" }}{{ end }}{{ end }}
{{- range .Values.daemonSetNamespaces }}{{ $_ := set $values . "daemonSetNamespaces" }}{{ end }}
{{- $bindings := dict "policyParameters" "pinnace:policy-parameters" "daemonSetNamespaces" "pinnace:daemonsets" }}
{{- if not (contains "/charts/" .Template.Name) }}
{{- range $name, $value := omit $values .Release.Namespace }}
{{- /* A forbidden lookup is fatal, so first look for an object that the installer is known to be able to read. */}}
{{- $inDoubt := false }}
{{- if lookup "v1" "Service" $.Release.Namespace "pinnace" }}
{{- $inDoubt = not (lookup "rbac.authorization.k8s.io/v1" "RoleBinding" $name (get $bindings $value)) }}
{{- else if not (lookup "v1" "ServiceAccount" $.Release.Namespace "default") }}
{{- /* The release's namespace does not exist yet, so the permission for that lookup is cluster-wide. */}}
{{- $inDoubt = not (lookup "v1" "ServiceAccount" $name "default") }}
{{- end }}
{{- if and $inDoubt (include "pinnace.seesCluster" $) (ne (lookup "v1" "Namespace" "" $name | dig "status" "phase" "") "Active") }}
{{- fail (printf "the namespace %q does not exist or is being deleted: create it, or remove it from %s" $name $value) }}
{{- end }}
{{- end }}
{{- end }}
