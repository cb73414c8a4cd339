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
  labels:
    app.kubernetes.io/name: pinnace
    {{- with .Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: pinnace
  endpoints:
  - port: https
    scheme: https
    bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
    tlsConfig:
      serverName: pinnace.{{ .Release.Namespace }}.svc
      ca:
        secret:
          name: {{ .Values.servingCertificateSecret | default "pinnace-serving" | quote }}
          key: ca.crt
{{- end }}
