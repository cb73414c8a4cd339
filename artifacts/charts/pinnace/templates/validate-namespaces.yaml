{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- /* Helm would apply a part of the release before it fails on a RoleBinding. A parent chart may create the namespaces itself. */}}
{{- $values := dict }}
{{- range .Values.policyParameters }}{{ with .namespace }}{{ $_ := set $values . "policyParameters" }}{{ end }}{{ end }}
{{- range .Values.daemonSetNamespaces }}{{ $_ := set $values . "daemonSetNamespaces" }}{{ end }}
{{- if and $values (not (contains "/charts/" .Template.Name)) (include "pinnace.seesCluster" .) }}
{{- range $name, $value := omit $values .Release.Namespace }}
{{- if ne (lookup "v1" "Namespace" "" $name | dig "status" "phase" "") "Active" }}
{{- fail (printf "the namespace %q does not exist or is being deleted: create it, or remove it from %s" $name $value) }}
{{- end }}
{{- end }}
{{- end }}
