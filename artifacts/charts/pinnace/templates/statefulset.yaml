{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if eq .Values.mode "standalone" }}
apiVersion: apps/v1
kind: StatefulSet
{{ include "pinnace.metadata" (list "pinnace" .Release.Namespace) }}
spec:
  replicas: 1
  serviceName: pinnace
  selector:
    matchLabels:
      app.kubernetes.io/name: pinnace
  template:
    metadata:
      labels:
        app.kubernetes.io/name: pinnace
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 70
      {{- include "pinnace.podSecurityContext" . | nindent 6 }}
      {{- include "pinnace.scheduling" . | trim | nindent 6 }}
      {{- include "pinnace.containers" . | nindent 6 }}
  volumeClaimTemplates: {{- include "pinnace.volumeClaim" . | nindent 2 }}
{{- end }}
