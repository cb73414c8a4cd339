# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: {{ .Values.group }}/v1
kind: DaemonSet
metadata:
  name: {{ .Release.Name }}
  {{- if .Values.adopt }}
  annotations:
    projection.pinnace.dev/adopt: "true"
  {{- end }}
spec:
  selector:
    matchLabels:
      app: {{ .Release.Name }}
  template:
    metadata:
      labels:
        app: {{ .Release.Name }}
    spec:
      containers:
      - name: agent
        image: {{ .Values.image }}
        {{- with .Values.variable }}
        env: [{name: {{ . }}}]
        {{- end }}
