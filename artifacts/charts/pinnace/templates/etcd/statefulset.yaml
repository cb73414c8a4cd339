{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if include "pinnace.bundledEtcd" . }}
{{- $workload := include "pinnace.workload" (list $ "etcd") | fromYaml }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: pinnace-etcd
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "pinnace.labels" (list $ "pinnace-etcd") | nindent 4 }}
  {{- with .Values.etcd.statefulSetAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  replicas: 3
  serviceName: pinnace-etcd
  podManagementPolicy: Parallel
  minReadySeconds: 15
  {{- if not (kindIs "invalid" .Values.revisionHistoryLimit) }}
  revisionHistoryLimit: {{ int .Values.revisionHistoryLimit }}
  {{- end }}
  selector:
    matchLabels:
      app.kubernetes.io/name: pinnace-etcd
  template:
    metadata:
      labels: {{- include "pinnace.labels" (list $ "pinnace-etcd" $workload.podLabels) | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: etcd
        {{- with $workload.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      automountServiceAccountToken: false
      {{- include "pinnace.podFields" $workload | nindent 6 }}
      initContainers:
      - name: prepare
        {{- include "pinnace.image" . | nindent 8 }}
        args:
        - prepare-etcd-member
        - --name=$(POD_NAME)
        - --etcd-data-dir=/var/lib/etcd/data
        - --listen-peer-url=https://0.0.0.0:2380
        - "--members=\
          pinnace-etcd-0=https://pinnace-etcd-0.pinnace-etcd.{{ .Release.Namespace }}.svc:2380,\
          pinnace-etcd-1=https://pinnace-etcd-1.pinnace-etcd.{{ .Release.Namespace }}.svc:2380,\
          pinnace-etcd-2=https://pinnace-etcd-2.pinnace-etcd.{{ .Release.Namespace }}.svc:2380"
        - --peer-trusted-ca-file=/etc/etcd/ca.crt
        - --peer-cert-file=/etc/etcd/tls.crt
        - --peer-key-file=/etc/etcd/tls.key
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: RECOVER_MEMBER_ID
          valueFrom:
            configMapKeyRef:
              name: pinnace-etcd-recovery
              key: member-id
              optional: true
        {{- include "pinnace.containerFields" $workload | nindent 8 }}
        volumeMounts:
        - name: data
          mountPath: /var/lib/etcd
        - name: certificates
          mountPath: /etc/etcd
          readOnly: true
      containers:
      - name: etcd
        image: {{ .Values.etcd.image | quote }}
        {{- with $workload.imagePullPolicy }}
        imagePullPolicy: {{ . }}
        {{- end }}
        command:
        - /usr/local/bin/etcd
        args:
        - --name=$(POD_NAME)
        - --data-dir=/var/lib/etcd/data
        - --listen-client-urls=https://0.0.0.0:2379
        - --advertise-client-urls=https://$(POD_NAME).pinnace-etcd.{{ .Release.Namespace }}.svc:2379
        - --listen-peer-urls=https://0.0.0.0:2380
        - --initial-advertise-peer-urls=https://$(POD_NAME).pinnace-etcd.{{ .Release.Namespace }}.svc:2380
        - --initial-cluster-state=existing
        - --client-cert-auth
        - --trusted-ca-file=/etc/etcd/ca.crt
        - --cert-file=/etc/etcd/tls.crt
        - --key-file=/etc/etcd/tls.key
        - --peer-client-cert-auth
        - --peer-trusted-ca-file=/etc/etcd/ca.crt
        - --peer-cert-file=/etc/etcd/tls.crt
        - --peer-key-file=/etc/etcd/tls.key
        - --listen-metrics-urls=http://0.0.0.0:2381
        {{- with $workload.quotaBytes }}
        - --quota-backend-bytes={{ int64 . }}
        {{- end }}
        {{- range $workload.extraArgs }}
        - {{ quote . }}
        {{- end }}
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        {{- with $workload.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        ports:
        - name: client
          containerPort: 2379
        - name: peer
          containerPort: 2380
        - name: metrics
          containerPort: 2381
        startupProbe:
          httpGet:
            port: metrics
            path: /readyz
          {{- include "pinnace.overlay" (list (dict "periodSeconds" 2 "failureThreshold" 150) $workload.startupProbe) | nindent 10 }}
        livenessProbe:
          httpGet:
            port: metrics
            path: /livez
          {{- include "pinnace.overlay" (list (dict "timeoutSeconds" 15 "failureThreshold" 8) $workload.livenessProbe) | nindent 10 }}
        readinessProbe:
          httpGet:
            port: metrics
            path: /readyz
          {{- include "pinnace.overlay" (list (dict "timeoutSeconds" 15) $workload.readinessProbe) | nindent 10 }}
        {{- include "pinnace.containerFields" $workload | nindent 8 }}
        volumeMounts:
        - name: data
          mountPath: /var/lib/etcd
        - name: certificates
          mountPath: /etc/etcd
          readOnly: true
      volumes:
      - name: certificates
        secret:
          secretName: pinnace-etcd-server
  volumeClaimTemplates: {{- include "pinnace.volumeClaim" . | nindent 2 }}
{{- end }}
