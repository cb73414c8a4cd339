{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- with include "pinnace.signersConfig" . | fromYaml }}
apiVersion: v1
kind: ConfigMap
{{ include "pinnace.metadata" (list $ "pinnace-signers" $.Release.Namespace) }}
data:
  signers.yaml: |
    apiVersion: pinnace.dev/v1alpha1
    kind: SignersConfiguration
    {{- with omit . "apiVersion" "kind" }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- /* The end marker lets a reload remove the last signer. */}}
    ...
{{- end }}
