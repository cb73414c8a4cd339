{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if ne .Values.mode "standalone" }}
{{- range include "pinnace.apiServices" . | splitList " " }}
{{- $name := splitn "." 2 . }}
---
# Pinnace sets the caBundle, unless it is given a certificate.
apiVersion: apiregistration.k8s.io/v1
kind: APIService
{{ include "pinnace.metadata" (list $ .) }}
  {{- with ($.Values.apiService).annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  group: {{ $name._1 }}
  version: {{ $name._0 }}
  groupPriorityMinimum: {{ eq $name._1 "certificates.k8s.io" | ternary 17300 1000 }}
  versionPriority: 15
  service:
    namespace: {{ $.Release.Namespace | quote }}
    name: pinnace
{{- end }}
{{- end }}
