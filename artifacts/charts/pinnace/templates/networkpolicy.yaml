{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "pinnace.metadata" (list $ "pinnace" .Release.Namespace) }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: pinnace
  policyTypes:
  - Ingress
  {{- if and (eq .Values.mode "standalone") (not .Values.standalone.allowEgress) (not .Values.etcd.external.servers) }}
  - Egress
  {{- /* The usual ports of kube-apiserver. Its addresses differ between clusters, and can change. */}}
  {{- if and .Values.standalone.podLogins (not .Values.networkPolicy.egress) }}
  egress:
  - ports:
    - port: 443
    - port: 6443
  {{- end }}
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
{{- with .Values.networkPolicy.egress }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "pinnace.metadata" (list $ "pinnace-egress" $.Release.Namespace) }}
spec:
  podSelector:
    matchExpressions:
    - {key: app.kubernetes.io/name, operator: In, values: [pinnace, pinnace-backup]}
  policyTypes:
  - Egress
  egress:
  - ports:
    - {port: 53, protocol: UDP}
    - {port: 53, protocol: TCP}
    - {port: 5353, protocol: UDP}
    - {port: 5353, protocol: TCP}
  {{- if include "pinnace.bundledEtcd" $ }}
  - to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: pinnace-etcd
    ports:
    - port: 2379
  {{- end }}
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- else if .Values.networkPolicy.egress }}
{{- fail "networkPolicy.egress requires networkPolicy.enabled=true" }}
{{- end }}
