# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: pinnace
  namespace: pinnace-standalone
  labels:
    app.kubernetes.io/name: pinnace
spec:
  # Embedded etcd allows only one replica.
  replicas: 1
  serviceName: pinnace
  selector:
    matchLabels:
      app.kubernetes.io/name: pinnace
  template:
    metadata:
      labels:
        app.kubernetes.io/name: pinnace
    spec:
      automountServiceAccountToken: false
      # Covers the 60-second request timeout.
      terminationGracePeriodSeconds: 70
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        # Otherwise the kubelet would make the private keys group-readable at every pod start.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: pinnace
        # To use another image, run "kustomize edit set image pinnace=<image>" in an overlay.
        image: pinnace:dev
        args:
        - standalone
        # Use a subdirectory, because root owns the volume and Pinnace needs a data directory that only its own user can access.
        - --data-dir=/data/pinnace
        # The 8 GiB volume also holds the write-ahead log, and a second copy of the database during defragmentation. For a larger
        # database, raise both the volume size and this quota.
        - --etcd-quota-bytes=3221225472
        - --bind-address=0.0.0.0
        - --serving-names=pinnace.pinnace-standalone.svc
        # The built-in signers. An overlay can append the flag again, with a file.
        - --signers-config=
        env:
        # The default --data-dir of commands that are run with "kubectl exec".
        - name: PINNACE_DATA_DIR
          value: /data/pinnace
        ports:
        - name: https
          containerPort: 7443
        startupProbe:
          httpGet:
            scheme: HTTPS
            port: https
            path: /livez
          periodSeconds: 1
          failureThreshold: 300
        livenessProbe:
          httpGet:
            scheme: HTTPS
            port: https
            path: /livez
          timeoutSeconds: 15
          failureThreshold: 8
        readinessProbe:
          httpGet:
            scheme: HTTPS
            port: https
            path: /readyz
          periodSeconds: 2
          timeoutSeconds: 10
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
          mountPath: /data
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
