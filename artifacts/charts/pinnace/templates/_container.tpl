{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- define "pinnace.args" -}}
{{- if eq .Values.mode "standalone" }}
- standalone
- --data-dir=/data/pinnace
{{- if not .Values.etcd.external.servers }}
- --etcd-quota-bytes={{ int64 .Values.standalone.etcdQuotaBytes }}
{{- end }}
- --bind-address=0.0.0.0
- {{ printf "pinnace.%s.svc" .Release.Namespace | prepend (.Values.standalone.servingNames | default list) | join "," | print "--serving-names=" | quote }}
{{- else }}
- aggregated
{{- if ne .Release.Namespace "pinnace-system" }}
- --service={{ .Release.Namespace }}/pinnace
{{- end }}
{{- end }}
{{- if ne (include "pinnace.securePort" .) "7443" }}
- --secure-port={{ include "pinnace.securePort" . }}
{{- end }}
{{- if eq .Values.mode "renamed" }}
- --api-group-suffix={{ .Values.apiGroupSuffix }}
{{- end }}
{{- if .Values.servingCertificateSecret }}
- --tls-cert-file=/etc/pinnace/serving/tls.crt
- --tls-private-key-file=/etc/pinnace/serving/tls.key
{{- end }}
{{- if include "pinnace.etcdClientSecret" . }}
- --etcd-cafile=/etc/pinnace/etcd/ca.crt
- --etcd-certfile=/etc/pinnace/etcd/tls.crt
- --etcd-keyfile=/etc/pinnace/etcd/tls.key
{{- end }}
{{- if include "pinnace.bundledEtcd" . }}
- --etcd-servers={{ range $i, $host := include "pinnace.etcdMembers" . | splitList " " }}{{ if $i }},{{ end }}https://{{ $host }}:2379{{ end }}
{{- else if .Values.etcd.external.servers }}
- {{ join "," .Values.etcd.external.servers | print "--etcd-servers=" | quote }}
- {{ print "--etcd-prefix=" .Values.etcd.external.prefix | quote }}
{{- end }}
{{- if include "pinnace.signersConfig" . }}
- --signers-config=/etc/pinnace/signers/signers.yaml
{{- else if eq .Values.mode "standalone" }}
- --signers-config=
{{- end }}
{{- if .Values.standalone.podLogins }}
- --pod-login-service={{ .Release.Namespace }}/pinnace
{{- end }}
{{- with .Values.daemonSetNamespaces }}
- --daemonset-namespaces={{ join "," . }}
{{- if $.Values.daemonSetRecommendedLabels }}
- --daemonset-recommended-labels
{{- end }}
{{- with $.Values.daemonSetExemptWebhooks }}
- {{ print "--daemonset-exempt-webhooks=" (join "," .) | quote }}
{{- end }}
{{- end }}
{{- if (.Values.backup).schedule }}
- --backup-cronjob=pinnace-backup
{{- end }}
{{- with .Values.certificateRecordRetention }}
- --certificate-record-retention={{ . }}
{{- end }}
{{- if (.Values.crl).enabled }}
- --crl-address=:{{ include "pinnace.crlPort" . }}
{{- end }}
{{- if (.Values.acme).enabled }}
- {{ .Values.acme.url | default (printf "https://pinnace.%s.svc:8443" .Release.Namespace) | print "--acme-url=" | quote }}
- --acme-address=:{{ include "pinnace.acmePort" . }}
{{- end }}
{{- range .Values.extraArgs }}
- {{ quote . }}
{{- end }}
{{- end }}

{{- define "pinnace.env" -}}
{{- if eq .Values.mode "standalone" }}
- name: PINNACE_DATA_DIR
  value: /data/pinnace
{{- end }}
{{- with .Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "pinnace.volumeMounts" -}}
{{- if eq .Values.mode "standalone" }}
- name: data
  mountPath: /data
{{- end }}
{{- if .Values.servingCertificateSecret }}
- name: serving-certificate
  mountPath: /etc/pinnace/serving
  readOnly: true
{{- end }}
{{- if include "pinnace.etcdClientSecret" . }}
- name: etcd-client
  mountPath: /etc/pinnace/etcd
  readOnly: true
{{- end }}
{{- if include "pinnace.signersConfig" . }}
- name: signers
  mountPath: /etc/pinnace/signers
  readOnly: true
{{- end }}
{{- with .Values.extraVolumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "pinnace.volumes" -}}
{{- with .Values.servingCertificateSecret }}
- name: serving-certificate
  secret:
    secretName: {{ quote . }}
{{- end }}
{{- with include "pinnace.etcdClientSecret" . }}
- name: etcd-client
  secret:
    secretName: {{ quote . }}
{{- end }}
{{- if include "pinnace.signersConfig" . }}
- name: signers
  configMap:
    name: pinnace-signers
{{- end }}
{{- with .Values.extraVolumes }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/*
The containers and volumes of a Pinnace pod. Liveness excludes external etcd, because restarting Pinnace cannot fix it.
Readiness includes it: if discovery offers kinds that cannot be listed, the quota controller of a restarted kube-controller-manager waits
for them for ever, whereas it skips an unavailable APIService. Garbage collection works either way.
Three readiness timeouts must pass before kube-apiserver gives up on a frozen replica, after 45 seconds, and connects again.
*/}}
{{- define "pinnace.containers" -}}
{{- $standalone := eq .Values.mode "standalone" }}
{{- $livez := and $standalone (not .Values.etcd.external.servers) | ternary "/livez" "/livez?exclude=etcd" -}}
containers:
- name: pinnace
  {{- include "pinnace.image" . | nindent 2 }}
  args: {{- include "pinnace.args" . | trim | nindent 2 }}
  {{- with include "pinnace.env" . }}
  env: {{- trim . | nindent 2 }}
  {{- end }}
  ports:
  {{- range include "pinnace.ports" . | fromYamlArray }}
  - name: {{ .name }}
    containerPort: {{ .number }}
    {{- if $.Values.hostNetwork }}
    hostPort: {{ .number }}
    {{- end }}
  {{- end }}
  startupProbe:
    httpGet:
      scheme: HTTPS
      port: https
      path: {{ $livez }}
    {{- include "pinnace.overlay" (list (dict "periodSeconds" ($standalone | ternary 1 2) "failureThreshold" ($standalone | ternary 300 150)) .Values.startupProbe) | nindent 4 }}
  livenessProbe:
    httpGet:
      scheme: HTTPS
      port: https
      path: {{ $livez }}
    {{- include "pinnace.overlay" (list (dict "timeoutSeconds" 15 "failureThreshold" 8) .Values.livenessProbe) | nindent 4 }}
  readinessProbe:
    httpGet:
      scheme: HTTPS
      port: https
      path: /readyz
    {{- include "pinnace.overlay" (list (dict "periodSeconds" 2 "timeoutSeconds" 10) .Values.readinessProbe) | nindent 4 }}
  {{- include "pinnace.containerFields" .Values | nindent 2 }}
  {{- with include "pinnace.volumeMounts" . }}
  volumeMounts: {{- trim . | nindent 2 }}
  {{- end }}
{{- with include "pinnace.volumes" . }}
volumes: {{- trim . | nindent 0 }}
{{- end }}
{{- end }}
