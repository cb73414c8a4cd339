{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if include "pinnace.bundledEtcd" . }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: pinnace-etcd
  namespace: {{ .Release.Namespace | quote }}
  labels:
    app.kubernetes.io/name: pinnace-etcd
spec:
  minAvailable: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: pinnace-etcd
{{- end }}
