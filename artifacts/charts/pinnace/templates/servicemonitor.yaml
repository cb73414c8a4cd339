{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: pinnace
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "pinnace.labels" (list $ "pinnace" .Values.serviceMonitor.labels) | nindent 4 }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: pinnace
  endpoints:
  - port: https
    scheme: https
    {{- range $field, $value := pick .Values.serviceMonitor "interval" "scrapeTimeout" "relabelings" "metricRelabelings" }}
    {{- if $value }}{{ toYaml (dict $field $value) | nindent 4 }}{{ end }}
    {{- end }}
    {{- with .Values.serviceMonitor.authorization }}
    authorization: {{- toYaml . | nindent 6 }}
    {{- else }}
    bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
    {{- end }}
    tlsConfig:
      serverName: pinnace.{{ .Release.Namespace }}.svc
      ca:
        secret:
          name: {{ .Values.servingCertificateSecret | default "pinnace-serving" | quote }}
          key: ca.crt
{{- end }}
