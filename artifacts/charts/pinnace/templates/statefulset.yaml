{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if eq .Values.mode "standalone" }}
{{- $workload := include "pinnace.workload" (list $ "server") | fromYaml }}
apiVersion: apps/v1
kind: StatefulSet
{{ include "pinnace.metadata" (list $ "pinnace" .Release.Namespace) }}
  {{- with .Values.statefulSetAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  replicas: 1
  serviceName: pinnace
  {{- /*
  With OrderedReady, a rollback never replaces a pod that cannot start. The field is immutable, so only a StatefulSet that is known to be
  new gets Parallel. Under "helm template" and Argo CD, "lookup" finds nothing, and the capabilities include no subresource.
  Unlike a trial lookup, that test needs no permission.
  */}}
  {{- $policy := .Values.standalone.podManagementPolicy }}
  {{- if not $policy }}
  {{- with lookup "apps/v1" "StatefulSet" .Release.Namespace "pinnace" }}
  {{- $policy = .spec.podManagementPolicy }}
  {{- else }}
  {{- if .Capabilities.APIVersions.Has "apps/v1/Scale" }}{{ $policy = "Parallel" }}{{ end }}
  {{- end }}
  {{- end }}
  {{- with $policy }}
  podManagementPolicy: {{ . }}
  {{- end }}
  {{- if not (kindIs "invalid" .Values.revisionHistoryLimit) }}
  revisionHistoryLimit: {{ int .Values.revisionHistoryLimit }}
  {{- end }}
  selector:
    matchLabels:
      app.kubernetes.io/name: pinnace
  template:
    metadata:
      labels: {{- include "pinnace.labels" (list $ "pinnace" $workload.podLabels) | nindent 8 }}
      {{- with include "pinnace.podAnnotations" . }}
      annotations: {{- . | nindent 8 }}
      {{- end }}
    spec:
      {{- if .Values.standalone.podLogins }}
      serviceAccountName: pinnace
      {{- /* kube-apiserver copies each of these fields to the other, so an upgrade or a rollback must remove both. */}}
      serviceAccount: pinnace
      {{- end }}
      automountServiceAccountToken: {{ .Values.standalone.podLogins | default false }}
      terminationGracePeriodSeconds: 70
      {{- include "pinnace.podFields" $workload | nindent 6 }}
      {{- include "pinnace.containers" . | nindent 6 }}
  volumeClaimTemplates: {{- include "pinnace.volumeClaim" . | nindent 2 }}
{{- end }}
