{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if and (include "pinnace.bundledEtcd" .) (dig "podDisruptionBudget" "enabled" true .Values.etcd) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: pinnace-etcd
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "pinnace.labels" (list $ "pinnace-etcd") | nindent 4 }}
spec:
  minAvailable: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: pinnace-etcd
{{- end }}
