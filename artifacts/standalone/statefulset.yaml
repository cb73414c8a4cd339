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
  # etcd is inside, so there is one.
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
      # A request may take a minute.
      terminationGracePeriodSeconds: 70
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        # Otherwise each start would open the private keys to the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: pinnace
        # "kustomize edit set image pinnace=…" in an overlay names another.
        image: pinnace:dev
        args:
        - standalone
        # The volume itself belongs to root, and Pinnace keeps its data where only its own user has access.
        - --data-dir=/data/pinnace
        # The volume has 8 GiB. Beside the database it holds a log, and a copy while the database is made smaller.
        # A database that is larger already needs a larger volume, and quota.
        - --etcd-quota-bytes=3221225472
        - --bind-address=0.0.0.0
        - --serving-names=pinnace.pinnace-standalone.svc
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
          mountPath: /data
  volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 8Gi
