{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

apiVersion: v1
kind: Service
metadata:
  name: pinnace
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "pinnace.labels" (list $ "pinnace" .Values.service.labels) | nindent 4 }}
  annotations:
    pinnace.dev/storage: {{ include "pinnace.storage" . | quote }}
    {{- with include "pinnace.defaultSignerRecord" . }}{{ trim . | nindent 4 }}{{ end }}
    {{- with .Values.service.annotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- if ne .Values.service.type "ClusterIP" }}
  type: {{ .Values.service.type }}
  {{- end }}
  selector:
    app.kubernetes.io/name: pinnace
  ports:
  - name: https
    port: 443
    targetPort: https
    {{- with .Values.service.nodePort }}
    nodePort: {{ . }}
    {{- end }}
  {{- if (.Values.crl).enabled }}
  - name: crl
    port: 80
    targetPort: crl
    {{- with .Values.crl.nodePort }}
    nodePort: {{ . }}
    {{- end }}
  {{- end }}
  {{- if (.Values.acme).enabled }}
  - name: acme
    port: 8443
    targetPort: acme
    {{- with .Values.acme.nodePort }}
    nodePort: {{ . }}
    {{- end }}
  {{- end }}
