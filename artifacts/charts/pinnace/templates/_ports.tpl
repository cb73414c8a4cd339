{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{/* The container's ports. The defaults repeat values.yaml, because Helm removes a value that is null. */}}
{{- define "pinnace.securePort" }}{{ .Values.securePort | default 7443 | int }}{{ end }}
{{- define "pinnace.crlPort" }}{{ (.Values.crl).containerPort | default 8080 | int }}{{ end }}
{{- define "pinnace.acmePort" }}{{ (.Values.acme).containerPort | default 8443 | int }}{{ end }}

{{/* The ports on which Pinnace listens, as a YAML list. Each has its name, its number, and the chart value that sets it. */}}
{{- define "pinnace.ports" -}}
- {name: https, number: {{ include "pinnace.securePort" . }}, value: securePort}
{{- if (.Values.crl).enabled }}
- {name: crl, number: {{ include "pinnace.crlPort" . }}, value: crl.containerPort}
{{- end }}
{{- if (.Values.acme).enabled }}
- {name: acme, number: {{ include "pinnace.acmePort" . }}, value: acme.containerPort}
{{- end }}
{{- end }}
