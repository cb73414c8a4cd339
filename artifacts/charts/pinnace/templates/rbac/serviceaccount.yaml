{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if ne .Values.mode "standalone" }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: pinnace
  namespace: {{ .Release.Namespace | quote }}
  labels:
    app.kubernetes.io/name: pinnace
automountServiceAccountToken: false
{{- end }}
