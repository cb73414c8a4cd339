{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- with include "pinnace.signersFile" . }}
apiVersion: v1
kind: ConfigMap
{{ include "pinnace.metadata" (list $ "pinnace-signers" $.Release.Namespace) }}
  {{- with include "pinnace.defaultSignerRecord" $ }}
  annotations: {{- trim . | nindent 4 }}
  {{- end }}
data:
  signers.yaml: |
    {{- . | nindent 4 }}
{{- end }}
