{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if and (include "pinnace.bundledEtcd" .) .Values.etcd.generateCertificates }}
{{- $server := (lookup "v1" "Secret" .Release.Namespace "pinnace-etcd-server").data }}
{{- $client := (lookup "v1" "Secret" .Release.Namespace "pinnace-etcd-client").data }}
{{- if ne (empty $server) (empty $client) }}
{{- fail "only one of the Secrets pinnace-etcd-server and pinnace-etcd-client exists: replace both, as docs/operations/etcd.md#replace-the-certificates describes" }}
{{- end }}
{{- if not $server }}
{{- /* The CA's key is discarded, so no other client can get a certificate. */}}
{{- $ca := genCAWithKey "pinnace-etcd-ca" 3650 (genPrivateKey "ecdsa") }}
{{- $names := list "localhost" | concat (include "pinnace.etcdMembers" . | splitList " ") }}
{{- with genSignedCertWithKey "pinnace-etcd-server" nil $names 3650 $ca (genPrivateKey "ecdsa") }}
{{- $server = dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc .Cert) "tls.key" (b64enc .Key) }}
{{- end }}
{{- with genSignedCertWithKey "pinnace-etcd-client" nil nil 3650 $ca (genPrivateKey "ecdsa") }}
{{- $client = dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc .Cert) "tls.key" (b64enc .Key) }}
{{- end }}
{{- end }}
{{- range $name, $data := dict "pinnace-etcd-server" $server "pinnace-etcd-client" $client }}
---
apiVersion: v1
kind: Secret
{{ include "pinnace.metadata" (list $ $name $.Release.Namespace) }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
type: kubernetes.io/tls
{{- /*
Without "lookup", each rendering has new certificates, which must not replace those in use. A Secret from an earlier chart stays mutable,
because "helm rollback" could not undo the change.
*/}}
{{- $existing := lookup "v1" "Secret" $.Release.Namespace $name }}
{{- if or (not $existing) $existing.immutable }}
immutable: true
{{- end }}
data: {{- toYaml $data | nindent 2 }}
{{- end }}
{{- end }}
