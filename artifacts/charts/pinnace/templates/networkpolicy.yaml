{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "pinnace.metadata" (list "pinnace" .Release.Namespace) }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: pinnace
  policyTypes:
  - Ingress
  {{- if and (eq .Values.mode "standalone") (not .Values.standalone.allowEgress) (not .Values.etcd.external.servers) }}
  - Egress
  {{- end }}
  ingress:
  - ports:
    - port: https
    {{- if (.Values.crl).enabled }}
    - port: crl
    {{- end }}
    {{- if (.Values.acme).enabled }}
    - port: acme
    {{- end }}
{{- end }}
