{{- /*
# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- if include "pinnace.bundledEtcd" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: pinnace-etcd
  namespace: {{ .Release.Namespace | quote }}
  labels:
    app.kubernetes.io/name: pinnace-etcd
spec:
  replicas: 3
  serviceName: pinnace-etcd
  podManagementPolicy: Parallel
  minReadySeconds: 15
  selector:
    matchLabels:
      app.kubernetes.io/name: pinnace-etcd
  template:
    metadata:
      labels:
        app.kubernetes.io/name: pinnace-etcd
      annotations:
        kubectl.kubernetes.io/default-container: etcd
    spec:
      automountServiceAccountToken: false
      {{- include "pinnace.scheduling" . | trim | nindent 6 }}
      {{- include "pinnace.podSecurityContext" . | nindent 6 }}
      topologySpreadConstraints:
      - topologyKey: kubernetes.io/hostname
        maxSkew: 1
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: pinnace-etcd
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
        resources: {{- toYaml .Values.etcd.resources | nindent 10 }}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
        volumeMounts:
        - name: data
          mountPath: /var/lib/etcd
        - name: certificates
          mountPath: /etc/etcd
          readOnly: true
      containers:
      - name: etcd
        image: {{ .Values.etcd.image | quote }}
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
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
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
          periodSeconds: 2
          failureThreshold: 150
        livenessProbe:
          httpGet:
            port: metrics
            path: /livez
          timeoutSeconds: 15
          failureThreshold: 8
        readinessProbe:
          httpGet:
            port: metrics
            path: /readyz
          timeoutSeconds: 15
        resources: {{- toYaml .Values.etcd.resources | nindent 10 }}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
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
