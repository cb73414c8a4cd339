{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- /* These objects have their own label, so that the Service and the PodDisruptionBudget do not select the backup pods. */}}
{{- define "pinnace.backupMetadata" -}}
metadata:
  name: pinnace-backup
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "pinnace.labels" (list $ "pinnace-backup") | nindent 4 }}
{{- end }}

{{- if (.Values.backup).schedule }}
{{- if eq .Values.mode "standalone" }}
{{- fail "backup.schedule requires aggregated mode: for a standalone server, mount a volume with extraVolumes and extraVolumeMounts, and set --backup-dir, --backup-interval and --backup-retention in extraArgs" }}
{{- end }}
{{- $volume := .Values.backup.volume | default dict }}
{{- if or (not $volume) (hasKey $volume "emptyDir") (hasKey $volume "ephemeral") }}
{{- fail "backup.schedule requires a backup.volume that outlives its pod, such as backup.volume.persistentVolumeClaim.claimName=NAME" }}
{{- end }}
{{- $secrets := .Values.daemonSetNamespaces | empty | ternary (list) (list "pinnace-projection") }}
{{- $secrets = concat $secrets (include "pinnace.caSecrets" . | fromJsonArray) }}
{{- $workload := include "pinnace.workload" (list $ "backup") | fromYaml }}
apiVersion: batch/v1
kind: CronJob
{{ include "pinnace.backupMetadata" . }}
  {{- with $workload.cronJobAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: 1
  jobTemplate:
    metadata:
      labels: {{- include "pinnace.labels" (list $ "pinnace-backup") | nindent 8 }}
    spec:
      backoffLimit: 3
      # Without a deadline, a pod that cannot mount its volume would block all later backups and never fail.
      activeDeadlineSeconds: 3600
      template:
        metadata:
          labels: {{- include "pinnace.labels" (list $ "pinnace-backup" $workload.podLabels) | nindent 12 }}
          {{- with $workload.podAnnotations }}
          annotations: {{- toYaml . | nindent 12 }}
          {{- end }}
        spec:
          restartPolicy: Never
          serviceAccountName: pinnace-backup
          automountServiceAccountToken: true
          {{- include "pinnace.podFields" $workload | nindent 10 }}
          containers:
          - name: backup
            {{- include "pinnace.image" . | nindent 12 }}
            args:
            - backup-helper
            - scheduled-backup
            - --backup-dir=/backups
            - --keep={{ dig "keep" 7 .Values.backup | int64 }}
            - --
            {{- include "pinnace.args" . | trim | nindent 12 }}
            {{- with include "pinnace.env" . }}
            env: {{- trim . | nindent 12 }}
            {{- end }}
            terminationMessagePolicy: FallbackToLogsOnError
            {{- include "pinnace.containerFields" $workload | nindent 12 }}
            volumeMounts:
            - name: pinnace-backups
              mountPath: /backups
            {{- include "pinnace.volumeMounts" . | trim | nindent 12 }}
          volumes:
          - name: pinnace-backups
            {{- toYaml $volume | nindent 12 }}
          {{- include "pinnace.volumes" . | trim | nindent 10 }}
---
apiVersion: v1
kind: ServiceAccount
{{ include "pinnace.backupMetadata" . }}
  {{- with ($workload.serviceAccount).annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- /* An empty resourceNames would match every Secret. */}}
{{- if $secrets }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "pinnace.backupMetadata" . }}
rules:
- apiGroups: [""]
  resources: [secrets]
  resourceNames: {{ toJson $secrets }}
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "pinnace.backupMetadata" . }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pinnace-backup
subjects:
- kind: ServiceAccount
  name: pinnace-backup
  namespace: {{ .Release.Namespace | quote }}
{{- end }}
{{- if and (include "pinnace.bundledEtcd" .) .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "pinnace.backupMetadata" . }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: pinnace-etcd
  policyTypes:
  - Ingress
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: pinnace-backup
    ports:
    - port: client
{{- end }}
{{- end }}
