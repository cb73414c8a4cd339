{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if ne .Values.mode "standalone" }}
{{- range include "pinnace.groups" . | splitList " " }}
---
# Pinnace sets the caBundle.
apiVersion: apiregistration.k8s.io/v1
kind: APIService
{{ include "pinnace.metadata" (list (print "v1." .)) }}
spec:
  group: {{ . }}
  version: v1
  groupPriorityMinimum: {{ eq $.Values.mode "takeover" | ternary 17300 1000 }}
  versionPriority: 15
  service:
    namespace: {{ $.Release.Namespace | quote }}
    name: pinnace
{{- end }}
{{- end }}
