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
{{- if and .Values.serviceMonitor.enabled (eq .Values.mode "standalone") }}
{{- fail "serviceMonitor.enabled requires aggregated mode: a standalone server does not accept the cluster's tokens" }}
{{- end }}
{{- if and .Values.service.nodePort (eq .Values.service.type "ClusterIP") }}
{{- fail "service.nodePort requires service.type=NodePort or LoadBalancer" }}
{{- end }}
{{- if and (.Values.crl).nodePort (or (not .Values.crl.enabled) (eq .Values.service.type "ClusterIP")) }}
{{- fail "crl.nodePort requires crl.enabled=true, and service.type=NodePort or LoadBalancer" }}
{{- end }}

{{- /* "helm upgrade --set" resets the values that it is not given, which could point Pinnace at an empty store. */}}
{{- $requested := include "pinnace.storage" . }}
{{- $installed := lookup "v1" "Service" .Release.Namespace "pinnace" | dig "metadata" "annotations" "pinnace.dev/storage" $requested }}
{{- if ne $installed $requested }}
{{- fail (printf "changing %s to %s would hide the stored objects: pass --reset-then-reuse-values to keep the release's values, or uninstall it first" $installed $requested) }}
{{- end }}
