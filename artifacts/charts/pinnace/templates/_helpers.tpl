{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{/* Non-empty if the release includes an etcd StatefulSet. */}}
{{- define "pinnace.bundledEtcd" -}}
{{- if and (ne .Values.mode "standalone") (not .Values.etcd.external.servers) }}true{{ end }}
{{- end }}

{{/* The Secret with Pinnace's etcd client certificate, if it needs one. */}}
{{- define "pinnace.etcdClientSecret" -}}
{{- if .Values.etcd.external.servers }}{{ .Values.etcd.external.clientSecret }}
{{- else if include "pinnace.bundledEtcd" . }}pinnace-etcd-client
{{- end }}
{{- end }}

{{/* Non-empty if the serving certificate comes from files. Pinnace then neither generates one, nor writes the caBundle. */}}
{{- define "pinnace.providedCertificate" -}}
{{- if or .Values.servingCertificateSecret (join " " .Values.extraArgs | contains "--tls-cert-file") }}true{{ end }}
{{- end }}

{{/* The space-separated DNS names of the bundled etcd's members. */}}
{{- define "pinnace.etcdMembers" -}}
{{- range $i := until 3 }}{{ if $i }} {{ end }}pinnace-etcd-{{ $i }}.pinnace-etcd.{{ $.Release.Namespace }}.svc{{ end }}
{{- end }}

{{/* The API group of CSRs and trust bundles. */}}
{{- define "pinnace.certificatesGroup" -}}
certificates.{{ eq .Values.mode "renamed" | ternary .Values.apiGroupSuffix "k8s.io" }}
{{- end }}

{{/* The API group of issuance records, revocations and CAs. */}}
{{- define "pinnace.pkiGroup" -}}
pki.{{ eq .Values.mode "renamed" | ternary .Values.apiGroupSuffix "pinnace.dev" }}
{{- end }}

{{/* The space-separated APIService names of an aggregated server, each <version>.<group>. */}}
{{- define "pinnace.apiServices" -}}
{{- if eq .Values.mode "renamed" }}v1.apps.{{ .Values.apiGroupSuffix }} {{ end -}}
v1.{{ include "pinnace.certificatesGroup" . }} v1alpha1.{{ include "pinnace.pkiGroup" . }}
{{- end }}

{{/* The values that determine where Pinnace stores objects. An upgrade must not change them. */}}
{{- define "pinnace.storage" -}}
mode={{ .Values.mode }}
{{- if eq .Values.mode "renamed" }},apiGroupSuffix={{ .Values.apiGroupSuffix }}{{ end }}
{{- if .Values.etcd.external.servers }},etcd.external.prefix={{ .Values.etcd.external.prefix }}{{ end }}
{{- end }}

{{/* Object metadata. The argument is a list of the name and, for a namespaced object, the namespace. */}}
{{- define "pinnace.metadata" -}}
metadata:
  name: {{ first . }}
  {{- with rest . }}
  namespace: {{ first . | quote }}
  {{- end }}
  labels:
    app.kubernetes.io/name: pinnace
{{- end }}

{{/* Binds the role .kind/.name to the service account of .release, in .namespace or, without one, cluster-wide. */}}
{{- define "pinnace.binding" -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ if not .namespace }}Cluster{{ end }}RoleBinding
{{ include "pinnace.metadata" (list .name .namespace | compact) }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ .kind }}
  name: {{ .name }}
subjects:
- kind: ServiceAccount
  name: pinnace
  namespace: {{ .release.Namespace | quote }}
{{- end }}

{{/* The pod fields that Pinnace and etcd share. An unavailable APIService blocks namespace deletion, hence the default priority. */}}
{{- define "pinnace.scheduling" -}}
{{- with hasKey .Values "priorityClassName" | ternary .Values.priorityClassName (eq .Values.mode "standalone" | ternary "" "system-cluster-critical") }}
priorityClassName: {{ quote . }}
{{- end }}
{{- range $field, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "affinity" }}
{{- if $value }}
{{ $field }}: {{- toYaml $value | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}

{{/* The securityContext of a pod that has a writable volume. */}}
{{- define "pinnace.podSecurityContext" -}}
{{ include "pinnace.statelessSecurityContext" . }}
  {{- if not .Values.platformAssignsIDs }}
  fsGroup: 65532
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
{{- end }}

{{- define "pinnace.statelessSecurityContext" -}}
securityContext:
  runAsNonRoot: true
  {{- if not .Values.platformAssignsIDs }}
  runAsUser: 65532
  runAsGroup: 65532
  {{- end }}
  seccompProfile:
    type: RuntimeDefault
{{- end }}

{{- define "pinnace.image" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ with .Values.image.digest }}@{{ . }}{{ end }}"
{{- with .Values.image.pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
{{- end }}

{{- define "pinnace.volumeClaim" -}}
- metadata:
    name: data
  spec:
    accessModes:
    - ReadWriteOnce
    {{- with .Values.persistence.storageClass }}
    storageClassName: {{ quote . }}
    {{- end }}
    resources:
      requests:
        storage: {{ .Values.persistence.size | quote }}
{{- end }}
