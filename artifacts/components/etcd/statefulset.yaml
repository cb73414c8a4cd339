# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: pinnace-etcd
  namespace: pinnace-system
  labels:
    app.kubernetes.io/name: pinnace-etcd
spec:
  # Changing this is not enough to resize etcd: members must also be added with etcdctl.
  replicas: 3
  serviceName: pinnace-etcd
  # Start all members at once, because the first cannot become ready without quorum.
  podManagementPolicy: Parallel
  # Lets clients resolve a restarted member's new address before a rollout stops the next member.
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
      priorityClassName: system-cluster-critical
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        # Otherwise the kubelet would make the data directory group-accessible at every pod start.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      # With a spread constraint for zones, the scheduler would not spread over nodes that have no zone.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: topology.kubernetes.io/zone
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: pinnace-etcd
      topologySpreadConstraints:
      - topologyKey: kubernetes.io/hostname
        maxSkew: 1
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: pinnace-etcd
      initContainers:
      # Gives a member with an empty volume its data. See docs/operations/etcd.md.
      - name: prepare
        image: pinnace:dev
        args:
        - prepare-etcd-member
        - --name=$(POD_NAME)
        - --etcd-data-dir=/var/lib/etcd/data
        - --listen-peer-url=https://0.0.0.0:2380
        - "--members=\
          pinnace-etcd-0=https://pinnace-etcd-0.pinnace-etcd.pinnace-system.svc:2380,\
          pinnace-etcd-1=https://pinnace-etcd-1.pinnace-etcd.pinnace-system.svc:2380,\
          pinnace-etcd-2=https://pinnace-etcd-2.pinnace-etcd.pinnace-system.svc:2380"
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
        resources:
          requests:
            cpu: 100m
            memory: 128Mi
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
        # The same version as Pinnace's embedded etcd.
        image: quay.io/coreos/etcd:v3.7.5
        command:
        - /usr/local/bin/etcd
        args:
        - --name=$(POD_NAME)
        - --data-dir=/var/lib/etcd/data
        - --listen-client-urls=https://0.0.0.0:2379
        - --advertise-client-urls=https://$(POD_NAME).pinnace-etcd.pinnace-system.svc:2379
        - --listen-peer-urls=https://0.0.0.0:2380
        - --initial-advertise-peer-urls=https://$(POD_NAME).pinnace-etcd.pinnace-system.svc:2380
        # With no peers listed, etcd exits if it has no data, instead of voting as a member that has forgotten its log.
        - --initial-cluster-state=existing
        # Require client certificates: write access to this etcd is enough to approve CSRs.
        - --client-cert-auth
        - --trusted-ca-file=/etc/etcd/ca.crt
        - --cert-file=/etc/etcd/tls.crt
        - --key-file=/etc/etcd/tls.key
        - --peer-client-cert-auth
        - --peer-trusted-ca-file=/etc/etcd/ca.crt
        - --peer-cert-file=/etc/etcd/tls.crt
        - --peer-key-file=/etc/etcd/tls.key
        # Serves health checks and metrics without a client certificate, for the kubelet's probes.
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
        resources:
          requests:
            cpu: 100m
            memory: 128Mi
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
  volumeClaimTemplates:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 8Gi
