{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- $budget := .Values.podDisruptionBudget | default dict }}
{{- $limits := pick $budget "minAvailable" "maxUnavailable" | default (dict "minAvailable" 1) }}
{{- if gt (len $limits) 1 }}
{{- fail "set only one of podDisruptionBudget.minAvailable and podDisruptionBudget.maxUnavailable" }}
{{- end }}
{{- if and (ne .Values.mode "standalone") (gt (int .Values.replicas) 1) (dig "enabled" true $budget) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: pinnace
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "pinnace.labels" (list $ "pinnace") | nindent 4 }}
spec:
  {{- toYaml $limits | nindent 2 }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: pinnace
{{- end }}
