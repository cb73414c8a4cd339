{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{/*
The values of one workload, as YAML. The argument is a list of the root context and "server", "etcd" or "backup". The other templates
of this file take the result.
*/}}
{{- define "pinnace.workload" -}}
{{- $values := (first .).Values }}
{{- $aggregated := ne $values.mode "standalone" }}
{{- $shared := pick $values "imagePullSecrets" "nodeSelector" "tolerations" "schedulerName" "runtimeClassName" "dnsConfig" "hostAliases"
  "podSecurityContext" "containerSecurityContext" "platformAssignsIDs" }}
{{- /* An unavailable APIService blocks namespace deletion, hence the default priority. */}}
{{- $critical := dict "priorityClassName" ($aggregated | ternary "system-cluster-critical" "") }}
{{- if eq (last .) "server" }}
{{- $traits := dict "name" "pinnace" "spread" $aggregated "hasVolume" (not $aggregated) "revisionLabel" "pod-template-hash" }}
{{- include "pinnace.overlay" (list $critical $values $traits) }}
{{- else if eq (last .) "etcd" }}
{{- /* A constraint with a selector is about other pods. */}}
{{- $constraints := list }}
{{- range $values.topologySpreadConstraints }}{{ if not .labelSelector }}{{ $constraints = append $constraints . }}{{ end }}{{ end }}
{{- $traits := dict "name" "pinnace-etcd" "spread" true "hasVolume" true "topologySpreadConstraints" $constraints }}
{{- include "pinnace.overlay" (list $critical $shared (pick $values "affinity" "priorityClassName") $traits $values.etcd) }}
{{- else }}
{{- $traits := dict "name" "pinnace-backup" "hasVolume" true "affinity" (pick ($values.affinity | default dict) "nodeAffinity") }}
{{- include "pinnace.overlay" (list $shared (pick $values "podLabels" "podAnnotations" "resources") $traits $values.backup) }}
{{- end }}
{{- end }}

{{/* The pod's securityContext, and the fields that place it. */}}
{{- define "pinnace.podFields" -}}
{{- $fields := pick . "imagePullSecrets" "nodeSelector" "tolerations" "affinity" "topologySpreadConstraints" "priorityClassName"
  "schedulerName" "runtimeClassName" "dnsConfig" "hostAliases" }}
{{- if .spread }}{{ $fields = include "pinnace.overlay" (list $fields (include "pinnace.spread" . | fromYaml)) | fromYaml }}{{ end }}
{{- $security := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") "runAsUser" 65532 "runAsGroup" 65532 }}
{{- if .hasVolume }}{{ $security = merge $security (dict "fsGroup" 65532 "fsGroupChangePolicy" "OnRootMismatch") }}{{ end }}
{{- if .platformAssignsIDs }}{{ $security = omit $security "runAsUser" "runAsGroup" "fsGroup" }}{{ end -}}
securityContext: {{- include "pinnace.overlay" (list $security .podSecurityContext) | nindent 2 }}
{{- range $field, $value := $fields }}
{{- if $value }}
{{ toYaml (dict $field $value) }}
{{- end }}
{{- end }}
{{- end }}

{{/*
Spreads a workload over nodes and zones. Zones use anti-affinity, because with a constraint for them, the scheduler would not spread over
nodes that have no zone. In a Deployment, the pods that a rollout is about to remove do not count.
*/}}
{{- define "pinnace.spread" -}}
{{- $siblings := dict "labelSelector" (dict "matchLabels" (dict "app.kubernetes.io/name" .name)) }}
{{- with .revisionLabel }}{{ $_ := set $siblings "matchLabelKeys" (list .) }}{{ end }}
{{- $nodes := dict "topologyKey" "kubernetes.io/hostname" "maxSkew" 1 "whenUnsatisfiable" "ScheduleAnyway" }}
{{- $zones := dict "weight" 100 "podAffinityTerm" (merge (dict "topologyKey" "topology.kubernetes.io/zone") $siblings) }}
{{- $preferred := "preferredDuringSchedulingIgnoredDuringExecution" }}
{{- $apart := (.affinity).podAntiAffinity | default dict | deepCopy }}
{{- $_ := set $apart $preferred (append (get $apart $preferred | default list) $zones) -}}
affinity: {{- include "pinnace.overlay" (list .affinity (dict "podAntiAffinity" $apart)) | nindent 2 }}
topologySpreadConstraints:
{{- range .topologySpreadConstraints | default (list $nodes) }}
- {{- include "pinnace.overlay" (list (empty .labelSelector | ternary $siblings dict) .) | nindent 2 }}
{{- end }}
{{- end }}

{{/* The resources and securityContext of each container. */}}
{{- define "pinnace.containerFields" -}}
{{- $security := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) -}}
resources: {{- toYaml .resources | nindent 2 }}
securityContext: {{- include "pinnace.overlay" (list $security .containerSecurityContext) | nindent 2 }}
{{- end }}
