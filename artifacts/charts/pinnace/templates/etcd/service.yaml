{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if include "pinnace.bundledEtcd" . }}
apiVersion: v1
kind: Service
metadata:
  name: pinnace-etcd
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "pinnace.labels" (list $ "pinnace-etcd") | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: pinnace-etcd
  ports:
  - name: client
    port: 2379
  - name: peer
    port: 2380
{{- end }}
