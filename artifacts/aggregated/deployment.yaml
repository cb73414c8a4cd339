# SPDX-FileCopyrightText: 2026 The Pinnace Authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: apps/v1
kind: Deployment
metadata:
  name: pinnace
  namespace: pinnace-system
  labels:
    app.kubernetes.io/name: pinnace
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: pinnace
  strategy:
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  template:
    metadata:
      labels:
        app.kubernetes.io/name: pinnace
      annotations:
        kubectl.kubernetes.io/default-container: pinnace
    spec:
      serviceAccountName: pinnace
      automountServiceAccountToken: true
      # While an APIService isn't available, no namespace of the cluster can be deleted.
      priorityClassName: system-cluster-critical
      # A server is asked on for ten seconds after it was told to stop, and a request may take a minute.
      terminationGracePeriodSeconds: 80
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
      - topologyKey: kubernetes.io/hostname
        maxSkew: 1
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: pinnace
      containers:
      - name: pinnace
        # "kustomize edit set image pinnace=…" in an overlay names another.
        image: pinnace:dev
        args:
        - aggregated
        ports:
        - name: https
          containerPort: 7443
        # etcd doesn't count: while it's away, Pinnace still tells the cluster which kinds there are, and without that no
        # garbage would be collected anywhere. A restart wouldn't bring etcd back either.
        startupProbe:
          httpGet:
            scheme: HTTPS
            port: https
            path: /livez?exclude=etcd
          periodSeconds: 2
          failureThreshold: 150
        livenessProbe:
          httpGet:
            scheme: HTTPS
            port: https
            path: /livez?exclude=etcd
          timeoutSeconds: 15
          failureThreshold: 8
        readinessProbe:
          httpGet:
            scheme: HTTPS
            port: https
            path: /readyz?exclude=etcd&exclude=etcd-readiness
          periodSeconds: 2
          timeoutSeconds: 15
        resources:
          # No limit, because memory follows the number of objects. With one, the server refuses new objects at about half of it.
          requests:
            cpu: 100m
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
