{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- $signers := list }}
{{- $approved := list }}
{{- $attested := list }}
{{- $bundles := list }}
{{- range (include "pinnace.signersConfig" . | fromYaml).signers }}
{{- if and .nativeRequests (eq $.Values.mode "renamed") }}
{{- if hasPrefix "kubernetes.io/" .signerName }}
{{- fail (printf "signersConfig: %s cannot have nativeRequests, because kube-controller-manager serves the cluster's kubernetes.io signers" .signerName) }}
{{- end }}
{{- $signers = append $signers .signerName }}
{{- if .approval }}
{{- $approved = append $approved .signerName }}
{{- end }}
{{- $published := replace "/*" "/pinnace-wildcard" .signerName }}
{{- $attested = append $attested $published }}
{{- $bundles = append $bundles (printf "%s:%s" (replace "/" ":" $published) .authority) }}
{{- end }}
{{- end }}
{{- /* An empty resourceNames would match every name. */}}
{{- if $signers }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "pinnace.metadata" (list $ "pinnace:native-signers") }}
rules:
- apiGroups: [certificates.k8s.io]
  resources: [certificatesigningrequests]
  verbs: [list, watch]
- apiGroups: [certificates.k8s.io]
  resources: [certificatesigningrequests/status]
  verbs: [update]
- apiGroups: [certificates.k8s.io]
  resources: [signers]
  resourceNames: {{ toJson $signers }}
  verbs: [sign]
- apiGroups: [certificates.k8s.io]
  resources: [signers]
  resourceNames: {{ toJson $attested }}
  verbs: [attest]
- apiGroups: [certificates.k8s.io]
  resources: [clustertrustbundles]
  resourceNames: {{ toJson $bundles }}
  verbs: [create, patch]
{{- with $approved }}
- apiGroups: [certificates.k8s.io]
  resources: [certificatesigningrequests/approval]
  verbs: [update]
- apiGroups: [certificates.k8s.io]
  resources: [signers]
  resourceNames: {{ toJson . }}
  verbs: [approve]
{{- end }}
---
{{ include "pinnace.binding" (dict "root" $ "kind" "ClusterRole" "name" "pinnace:native-signers") }}
{{- end }}
