{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if ne .Values.mode "standalone" }}
{{- $workload := include "pinnace.workload" (list $ "server") | fromYaml }}
apiVersion: apps/v1
kind: Deployment
{{ include "pinnace.metadata" (list $ "pinnace" .Release.Namespace) }}
  {{- with .Values.deploymentAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  replicas: {{ .Values.replicas }}
  {{- if not (kindIs "invalid" .Values.revisionHistoryLimit) }}
  revisionHistoryLimit: {{ int .Values.revisionHistoryLimit }}
  {{- end }}
  selector:
    matchLabels:
      app.kubernetes.io/name: pinnace
  strategy:
    {{- with .Values.updateStrategy }}
    {{- toYaml . | nindent 4 }}
    {{- else }}
    rollingUpdate:
      {{- if .Values.hostNetwork }}
      {{- /* Two pods cannot share a node's ports, so without a spare node a surge pod would never be scheduled. */}}
      maxUnavailable: 1
      maxSurge: 0
      {{- else }}
      maxUnavailable: 0
      maxSurge: 1
      {{- end }}
    {{- end }}
  template:
    metadata:
      labels: {{- include "pinnace.labels" (list $ "pinnace" $workload.podLabels) | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: pinnace
        {{- with include "pinnace.podAnnotations" . }}
        {{- . | nindent 8 }}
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
      {{- include "pinnace.podFields" $workload | nindent 6 }}
      {{- include "pinnace.containers" . | nindent 6 }}
{{- end }}
