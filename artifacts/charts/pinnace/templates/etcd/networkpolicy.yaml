{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if and (include "pinnace.bundledEtcd" .) .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: pinnace-etcd
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "pinnace.labels" (list $ "pinnace-etcd") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: pinnace-etcd
  policyTypes:
  - Ingress
  - Egress
  ingress:
  - ports:
    - port: client
    {{- /* No selector matches a client in the host network. etcd still requires a client certificate. */}}
    {{- if not .Values.hostNetwork }}
    from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: pinnace
    {{- end }}
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: pinnace-etcd
    ports:
    - port: 2379
    - port: 2380
  - ports:
    - port: metrics
  egress:
  - to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: pinnace-etcd
    ports:
    - port: 2379
    - port: 2380
  - ports:
    - port: 53
      protocol: UDP
    - port: 53
      protocol: TCP
    # A policy applies to the port of the DNS pods, which is 5353 on OpenShift.
    - port: 5353
      protocol: UDP
    - port: 5353
      protocol: TCP
{{- end }}
