{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- $alerts := (.Values.monitoring).alerts | default dict }}
{{- $dashboard := (.Values.monitoring).dashboard | default dict }}
{{- if $alerts.enabled }}
{{- if and (include "pinnace.seesCluster" .) (not (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1/PrometheusRule")) }}
{{- fail "monitoring.alerts.enabled requires the kind PrometheusRule, which this cluster lacks: install the Prometheus Operator first, or leave the value off and add the chart's monitoring/rules.yaml to your Prometheus" }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: pinnace
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "pinnace.labels" (list $ "pinnace" $alerts.labels) | nindent 4 }}
spec: {{- .Files.Get "monitoring/rules.yaml" | fromYaml | toYaml | nindent 2 }}
{{- end }}
{{- if $dashboard.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: pinnace-dashboard
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "pinnace.labels" (list $ "pinnace" (dict "grafana_dashboard" "1") $dashboard.labels) | nindent 4 }}
  {{- with $dashboard.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  pinnace.json: {{ .Files.Get "monitoring/dashboard.json" | toJson }}
{{- end }}
