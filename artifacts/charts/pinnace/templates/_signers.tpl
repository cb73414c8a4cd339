{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{/*
The release's default signers: "serving client peer", the first of those, or none. An upgrade must not start to sign unasked, so "auto" keeps what the
Service's annotations record. "helm template" also reports an upgrade as an installation, but only an installation can use newly generated
etcd certificates.
*/}}
{{- define "pinnace.defaultSigner" -}}
{{- if eq .Values.mode "standalone" }}
{{- if kindIs "bool" .Values.defaultSigner }}
{{- fail "defaultSigner requires aggregated mode: a standalone server has its default signers unless you set signersConfig" }}
{{- end }}
{{- else if kindIs "bool" .Values.defaultSigner }}
{{- if .Values.defaultSigner }}serving client peer{{ end }}
{{- else if join " " .Values.extraArgs | contains "--signers-config" }}
{{- else if .Release.IsUpgrade }}
{{- $recorded := include "pinnace.recordingObject" . | fromJson | dig "metadata" "annotations" dict }}
{{- if get $recorded "pinnace.dev/default-signer" }}serving{{ if get $recorded "pinnace.dev/default-client-signer" }} client{{ end }}
{{- if get $recorded "pinnace.dev/default-peer-signer" }} peer{{ end }}{{ end }}
{{- else if or (and (include "pinnace.bundledEtcd" .) .Values.etcd.generateCertificates) (include "pinnace.seesCluster" .) }}serving client peer
{{- end }}
{{- end }}

{{/*
"pods" if the release has the default pod signer. It signs without approval, so "auto" adds it only to what is certainly a new installation:
Helm can see the cluster, and finds no Service there. Under Argo CD, every sync looks like an installation.
*/}}
{{- define "pinnace.defaultPodSigner" -}}
{{- $wanted := .Values.defaultPodSigner }}
{{- if eq .Values.mode "renamed" }}
{{- $live := include "pinnace.seesCluster" . }}
{{- $apis := .Capabilities.APIVersions }}
{{- $supported := and ($apis.Has "certificates.k8s.io/v1/PodCertificateRequest") ($apis.Has "certificates.k8s.io/v1/ClusterTrustBundle") }}
{{- $existing := include "pinnace.recordingObject" . | fromJson }}
{{- if kindIs "bool" $wanted }}
{{- if and $wanted $live (not $supported) }}
{{- fail "defaultPodSigner=true requires Kubernetes 1.37 or later: the cluster does not serve PodCertificateRequest and ClusterTrustBundle in certificates.k8s.io/v1" }}
{{- end }}
{{- if $wanted }}pods{{ end }}
{{- else if join " " .Values.extraArgs | contains "--signers-config" }}
{{- else if $existing }}
{{- if dig "metadata" "annotations" "pinnace.dev/default-pod-signer" "" $existing }}pods{{ end }}
{{- else if and .Release.IsInstall $live $supported (include "pinnace.defaultSigner" .) }}pods
{{- end }}
{{- else if eq (toString $wanted) "true" }}
{{- fail "defaultPodSigner=true requires mode=renamed" }}
{{- end }}
{{- end }}

{{/* The annotations that record the default signers. The Service and the signers' ConfigMap both have them, so that either can be lost. */}}
{{- define "pinnace.defaultSignerRecord" -}}
{{- if include "pinnace.defaultSigner" . }}
pinnace.dev/default-signer: "true"
{{- end }}
{{- if include "pinnace.defaultSigner" . | contains "client" }}
pinnace.dev/default-client-signer: "true"
{{- end }}
{{- if include "pinnace.defaultSigner" . | contains "peer" }}
pinnace.dev/default-peer-signer: "true"
{{- end }}
{{- if include "pinnace.defaultPodSigner" . }}
pinnace.dev/default-pod-signer: "true"
{{- end }}
{{- end }}

{{/* The object with that record in the cluster, as JSON. It is empty if the release has neither. */}}
{{- define "pinnace.recordingObject" -}}
{{- lookup "v1" "Service" .Release.Namespace "pinnace" | default (lookup "v1" "ConfigMap" .Release.Namespace "pinnace-signers") | toJson }}
{{- end }}

{{/*
The default signer for a purpose, as YAML. The argument is a list of the root context and the purpose. A service account whose name no Service
can have gets only its SPIFFE ID.
*/}}
{{- define "pinnace.signerDefaults" -}}
{{- $purpose := last . -}}
signerName: pinnace.dev/{{ $purpose }}
authority: pinnace-{{ $purpose }}
{{- if eq $purpose "pods" }}
trustDomain: cluster.local
dnsNames: >-
  pod.serviceAccountName.matches('^[a-z0-9-]{1,63}$') ?
  ['.svc', '.svc.cluster.local'].map(suffix, pod.serviceAccountName + '.' + pod.namespace + suffix) : []
{{- else }}
maxDuration: 90d
usages: [digital signature, key encipherment{{ if ne $purpose "client" }}, server auth{{ end }}{{ if ne $purpose "serving" }}, client auth{{ end }}]
{{- if (first .).Values.formerTakeover }}
nativeRequests: true
{{- end }}
{{- end }}
{{- end }}

{{/*
signersConfig as YAML, plus the default signers. An entry with the name of one overrides single fields of it. A default signer is left out
if signersConfig defines it completely, or uses its CA for another signer.
*/}}
{{- define "pinnace.signersConfig" -}}
{{- $config := .Values.signersConfig | default dict | deepCopy }}
{{- range $purpose := cat (include "pinnace.defaultSigner" .) (include "pinnace.defaultPodSigner" .) | splitList " " | compact }}
{{- $signer := include "pinnace.signerDefaults" (list $ $purpose) | fromYaml }}
{{- $name := $signer.signerName }}
{{- $authority := $signer.authority }}
{{- $list := eq $purpose "pods" | ternary "podSigners" "signers" }}
{{- $otherList := eq $purpose "pods" | ternary "signers" "podSigners" }}
{{- $add := true }}
{{- $ownCA := false }}
{{- range $config.authorities }}{{ if eq .name $authority }}{{ $ownCA = true }}{{ end }}{{ end }}
{{- $overrides := dict }}
{{- $others := list }}
{{- range get $config $list | default list }}
{{- if and (eq .signerName $name) (or (not .authority) (and (eq .authority $authority) (not $ownCA))) }}
{{- $overrides = . }}
{{- else }}
{{- $others = append $others . }}
{{- end }}
{{- end }}
{{- range concat $others (get $config $otherList | default list) }}
{{- if or (has .signerName (list $name "pinnace.dev/*")) (and $ownCA (eq (toString .authority) $authority)) }}{{ $add = false }}{{ end }}
{{- end }}
{{- if $add }}
{{- range $field, $value := $overrides }}{{ $_ := set $signer $field $value }}{{ end }}
{{- $_ := set $config $list (append $others $signer) }}
{{- if not $ownCA }}{{ $_ = set $config "authorities" (append ($config.authorities | default list) (dict "name" $authority)) }}{{ end }}
{{- end }}
{{- end }}
{{- with $config }}{{ toYaml . }}{{ end }}
{{- end }}

{{/* The content of --signers-config, if there is any. The end marker lets a reload remove the last signer. */}}
{{- define "pinnace.signersFile" -}}
{{- with include "pinnace.signersConfig" . | fromYaml -}}
apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
{{- with omit . "apiVersion" "kind" }}
{{ toYaml . }}
{{- end }}
...
{{- end }}
{{- end }}

{{/*
The annotations of Pinnace's pods, as YAML. With an invalid signers file, a running server only pauses signers, but a new one does not start. The checksum
replaces the pods, so that such a file fails the upgrade instead of a later restart.
*/}}
{{- define "pinnace.podAnnotations" -}}
{{- $checksum := dict }}
{{- with include "pinnace.signersFile" . }}{{ $_ := set $checksum "checksum/signers" (sha256sum .) }}{{ end }}
{{- include "pinnace.overlay" (list .Values.podAnnotations $checksum) }}
{{- end }}

{{/* The names of the Secrets that hold the generated CAs and the copies of provided intermediates, as a JSON list. */}}
{{- define "pinnace.caSecrets" -}}
{{- $secrets := list }}
{{- range (include "pinnace.signersConfig" . | fromYaml).authorities }}
{{- $secrets = append $secrets (print "pinnace-ca-" .name) }}
{{- end }}
{{- toJson $secrets }}
{{- end }}
