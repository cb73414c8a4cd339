{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if ne .Values.mode "standalone" }}
{{- $certificates := include "pinnace.certificatesGroup" . }}
{{- $pki := include "pinnace.pkiGroup" . }}
# The certificate roles of standalone mode. Only pinnace:trust-viewer is bound: roots and CRLs are public.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "pinnace.metadata" (list $ "pinnace:trust-viewer") }}
rules:
- apiGroups: [{{ $certificates }}]
  resources: [clustertrustbundles]
  verbs: [get, list, watch]
- apiGroups: [{{ $pki }}]
  resources: [certificateauthorities]
  verbs: [get, list]
- apiGroups: [{{ $pki }}]
  resources: [certificateauthorities/crl]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
{{ include "pinnace.metadata" (list $ "pinnace:trust-viewer") }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: pinnace:trust-viewer
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: system:authenticated
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "pinnace.metadata" (list $ "pinnace:certificate-requester") }}
rules:
- apiGroups: [{{ $certificates }}]
  resources: [certificatesigningrequests]
  verbs: [create, get, list, watch]
- apiGroups: [{{ $pki }}]
  resources: [certificateissuances]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "pinnace.metadata" (list $ "pinnace:certificate-approver") }}
rules:
- apiGroups: [{{ $certificates }}]
  resources: [certificatesigningrequests]
  verbs: [get, list, watch]
- apiGroups: [{{ $certificates }}]
  resources: [certificatesigningrequests/approval]
  verbs: [get, patch, update]
- apiGroups: [{{ $certificates }}]
  resources: [signers]
  verbs: [approve]
- apiGroups: [{{ $pki }}]
  resources: [certificaterevocations, issuedcertificates]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "pinnace.metadata" (list $ "pinnace:certificate-signer") }}
rules:
- apiGroups: [{{ $certificates }}]
  resources: [certificatesigningrequests]
  verbs: [get, list, watch]
- apiGroups: [{{ $certificates }}]
  resources: [certificatesigningrequests/status]
  verbs: [get, patch, update]
- apiGroups: [{{ $certificates }}]
  resources: [signers]
  verbs: [sign]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "pinnace.metadata" (list $ "pinnace:certificate-revoker") }}
rules:
- apiGroups: [{{ $pki }}]
  resources: [certificaterevocations]
  verbs: [create, get, list]
- apiGroups: [{{ $pki }}]
  resources: [issuedcertificates]
  verbs: [get, list]
- apiGroups: [{{ $certificates }}]
  resources: [signers]
  verbs: [revoke]
{{- if (.Values.acme).enabled }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "pinnace.metadata" (list $ "pinnace:acme-credential-issuer") }}
rules:
- apiGroups: [{{ $pki }}]
  resources: [acmecredentials]
  verbs: [create, delete, get, list, patch, watch]
- apiGroups: [{{ $pki }}]
  resources: [acmeaccounts]
  verbs: [delete, get, list, patch, watch]
- apiGroups: [{{ $certificates }}]
  resources: [certificatesigningrequests/approval]
  verbs: [update]
- apiGroups: [{{ $certificates }}]
  resources: [signers]
  verbs: [approve]
{{- end }}
{{- end }}
