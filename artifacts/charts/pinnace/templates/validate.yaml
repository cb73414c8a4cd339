{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- /* Rules that span several values. values.schema.json checks each value alone. */}}
{{- if and .Values.daemonSetNamespaces (ne .Values.mode "renamed") }}
{{- fail "daemonSetNamespaces requires mode=renamed" }}
{{- end }}
{{- if and (.Values.signersConfig).podSigners (ne .Values.mode "renamed") }}
{{- fail "signersConfig.podSigners requires mode=renamed" }}
{{- end }}
{{- if and .Values.formerTakeover (ne .Values.mode "renamed") }}
{{- fail "formerTakeover requires mode=renamed" }}
{{- end }}
{{- if and .Values.standalone.podLogins (ne .Values.mode "standalone") }}
{{- fail "standalone.podLogins requires mode=standalone: in aggregated mode, pods already log in through kube-apiserver" }}
{{- end }}
{{- if and .Values.serviceMonitor.enabled (eq .Values.mode "standalone") }}
{{- fail "serviceMonitor.enabled requires aggregated mode: a standalone server does not accept the cluster's tokens" }}
{{- end }}
{{- if and (or .Values.servingCertificateSecret (.Values.apiService).annotations) (eq .Values.mode "standalone") }}
{{- fail "servingCertificateSecret and apiService.annotations require aggregated mode" }}
{{- end }}
{{- range $key, $_ := (.Values.apiService).annotations }}
{{- if and (regexMatch "/inject-(apiserver-)?ca" $key) (not (include "pinnace.providedCertificate" $)) }}
{{- fail (printf "the annotation %s requires servingCertificateSecret: otherwise Pinnace overwrites the injected caBundle" $key) }}
{{- end }}
{{- end }}
{{- if and .Values.service.nodePort (eq .Values.service.type "ClusterIP") }}
{{- fail "service.nodePort requires service.type=NodePort or LoadBalancer" }}
{{- end }}
{{- if and (.Values.crl).nodePort (or (not .Values.crl.enabled) (eq .Values.service.type "ClusterIP")) }}
{{- fail "crl.nodePort requires crl.enabled=true, and service.type=NodePort or LoadBalancer" }}
{{- end }}

{{- $config := include "pinnace.signersConfig" . | fromYaml }}
{{- $defined := eq .Values.mode "standalone" | ternary (list "pinnace") list }}
{{- range $config.authorities }}{{ $defined = append $defined .name }}{{ end }}
{{- range concat ($config.signers | default list) ($config.podSigners | default list) }}
{{- if and (eq .signerName "pinnace.dev/pods") (not .authority) }}
{{- fail "signersConfig changes the signer pinnace.dev/pods, which this release does not have: set defaultPodSigner=true" }}
{{- else if not (has .authority $defined) }}
{{- fail (printf "the authority of signer %q must be one of signersConfig.authorities %v" .signerName $defined) }}
{{- end }}
{{- end }}

{{- /* "helm upgrade --set" resets the values that it is not given, which could point Pinnace at an empty store. */}}
{{- $requested := include "pinnace.storage" . }}
{{- $installed := lookup "v1" "Service" .Release.Namespace "pinnace" | dig "metadata" "annotations" "pinnace.dev/storage" $requested }}
{{- $moving := and (hasPrefix "mode=takeover" $installed) (eq .Values.mode "renamed") .Values.formerTakeover }}
{{- if $moving }}
{{- /* A takeover stores records and revocations in pki.pinnace.dev, so they stay visible only with that suffix and the same etcd. */}}
{{- $kept := replace "mode=takeover" "mode=renamed,apiGroupSuffix=pinnace.dev" $installed }}
{{- if ne $kept $requested }}
{{- fail (printf "changing %s to %s would hide the revocations: a takeover can move only to %s" $installed $requested $kept) }}
{{- end }}
{{- $before := lookup "v1" "ConfigMap" .Release.Namespace "pinnace-signers" | dig "data" "signers.yaml" "" | fromYaml }}
{{- range $before.authorities }}
{{- if not (has .name $defined) }}
{{- fail (printf "the move from a takeover would drop the CA %q: keep it in signersConfig.authorities, or pass --reset-then-reuse-values" .name) }}
{{- end }}
{{- end }}
{{- range (.Values.signersConfig).signers }}
{{- if not (hasKey . "nativeRequests") }}
{{- fail (printf "the signer %q would stop serving certificates.k8s.io: set its nativeRequests to true, or to false if you want that" .signerName) }}
{{- end }}
{{- end }}
{{- else if and (hasPrefix "mode=takeover" $installed) (eq .Values.mode "renamed") }}
{{- fail (printf "changing %s to %s would hide the stored objects: pass --reset-then-reuse-values to keep the release's values, or see docs/operations/takeover.md to move to renamed groups" $installed $requested) }}
{{- else if and (eq $installed "mode=standalone") (hasPrefix "mode=standalone," $requested) }}
{{- if not (has "--move-embedded-etcd" .Values.extraArgs) }}
{{- fail "the external etcd would hide the stored objects: to move them there, add --move-embedded-etcd to extraArgs" }}
{{- end }}
{{- else if ne $installed $requested }}
{{- fail (printf "changing %s to %s would hide the stored objects: keep these values, for example with --reset-then-reuse-values, or uninstall the release first" $installed $requested) }}
{{- end }}
{{- if and (or (.Values.acme).url (.Values.acme).nodePort) (not .Values.acme.enabled) }}
{{- fail "acme.url and acme.nodePort require acme.enabled=true" }}
{{- end }}
{{- if and (.Values.acme).nodePort (eq .Values.service.type "ClusterIP") }}
{{- fail "acme.nodePort requires service.type=NodePort or LoadBalancer" }}
{{- end }}
{{- if and .Values.etcd.quotaBytes (not (include "pinnace.bundledEtcd" .)) }}
{{- fail "etcd.quotaBytes applies only to the bundled etcd: for embedded etcd, set standalone.etcdQuotaBytes" }}
{{- end }}
{{- if and (or .Values.deploymentAnnotations .Values.updateStrategy) (eq .Values.mode "standalone") }}
{{- fail "deploymentAnnotations and updateStrategy require aggregated mode: a standalone server has statefulSetAnnotations" }}
{{- end }}
{{- range list .Values.commonLabels .Values.podLabels .Values.etcd.podLabels (.Values.backup).podLabels .Values.service.labels }}
{{- if hasKey (. | default dict) "app.kubernetes.io/name" }}
{{- fail "the label app.kubernetes.io/name cannot be set, because the chart's selectors use it" }}
{{- end }}
{{- end }}
