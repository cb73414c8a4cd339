{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if ne .Values.mode "standalone" }}
apiVersion: apps/v1
kind: Deployment
{{ include "pinnace.metadata" (list "pinnace" .Release.Namespace) }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      app.kubernetes.io/name: pinnace
  strategy:
    rollingUpdate:
      {{- if .Values.hostNetwork }}
      {{- /* Two pods cannot share a node's ports, so without a spare node a surge pod would never be scheduled. */}}
      maxUnavailable: 1
      maxSurge: 0
      {{- else }}
      maxUnavailable: 0
      maxSurge: 1
      {{- end }}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: pinnace
      annotations:
        kubectl.kubernetes.io/default-container: pinnace
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: pinnace
      automountServiceAccountToken: true
      terminationGracePeriodSeconds: 80
      {{- if .Values.hostNetwork }}
      hostNetwork: true
      {{- /* The node's resolver does not know the names of etcd and of webhook Services. */}}
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
      {{- include "pinnace.statelessSecurityContext" . | nindent 6 }}
      topologySpreadConstraints:
      - topologyKey: kubernetes.io/hostname
        maxSkew: 1
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: pinnace
      {{- include "pinnace.scheduling" . | trim | nindent 6 }}
      {{- include "pinnace.containers" . | nindent 6 }}
{{- end }}
