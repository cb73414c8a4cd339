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

{{/* Non-empty if "lookup" works. Under "helm template" and Argo CD, it finds nothing. Whoever installs aggregated mode can read ClusterRoles. */}}
{{- define "pinnace.seesCluster" -}}
{{- if lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" "system:auth-delegator" }}true{{ end }}
{{- end }}

{{/* A list of maps as one YAML map. A key replaces that of an earlier map whole, even with an empty value. */}}
{{- define "pinnace.overlay" -}}
{{- $out := dict }}
{{- range . }}{{ range $key, $value := . }}{{ $_ := set $out $key $value }}{{ end }}{{ end }}
{{- with $out }}{{ toYaml . }}{{ end }}
{{- end }}

{{/* Labels. The argument is a list of the root context, the name that selectors use, and any maps of further labels. */}}
{{- define "pinnace.labels" -}}
{{ include "pinnace.overlay" (concat (list (first .).Values.commonLabels (dict "app.kubernetes.io/name" (index . 1))) (slice . 2)) }}
{{- end }}

{{/* Object metadata. The argument is a list of the root context, the name and, for a namespaced object, the namespace. */}}
{{- define "pinnace.metadata" -}}
metadata:
  name: {{ index . 1 }}
  {{- with slice . 2 }}
  namespace: {{ first . | quote }}
  {{- end }}
  labels: {{- include "pinnace.labels" (list (first .) "pinnace") | nindent 4 }}
{{- end }}

{{/* Binds the role .kind/.name to the service account of the release in .root, in .namespace or, without one, cluster-wide. */}}
{{- define "pinnace.binding" -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ if not .namespace }}Cluster{{ end }}RoleBinding
{{ include "pinnace.metadata" (list .root .name .namespace | compact) }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ .kind }}
  name: {{ .name }}
subjects:
- kind: ServiceAccount
  name: pinnace
  namespace: {{ .root.Release.Namespace | quote }}
{{- end }}

{{- define "pinnace.image" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ with .Values.image.digest }}@{{ . }}{{ end }}"
{{- with .Values.image.pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
{{- end }}

{{/* Without apiVersion and kind, which kube-apiserver adds, Argo CD finds a difference after server-side apply. */}}
{{- define "pinnace.volumeClaim" -}}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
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
