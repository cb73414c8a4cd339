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
      # Pinnace is critical because an unavailable APIService blocks the deletion of every namespace.
      priorityClassName: system-cluster-critical
      # Covers the 10-second shutdown delay and the 60-second request timeout.
      terminationGracePeriodSeconds: 80
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      # With a spread constraint for zones, the scheduler would not spread over nodes that have no zone.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: topology.kubernetes.io/zone
              matchLabelKeys: [pod-template-hash]
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: pinnace
      topologySpreadConstraints:
      - topologyKey: kubernetes.io/hostname
        maxSkew: 1
        whenUnsatisfiable: ScheduleAnyway
        matchLabelKeys: [pod-template-hash]
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: pinnace
      containers:
      - name: pinnace
        # To use another image, run "kustomize edit set image pinnace=<image>" in an overlay.
        image: pinnace:dev
        args:
        - aggregated
        ports:
        - name: https
          containerPort: 7443
        # The startup and liveness probes exclude etcd, because restarting Pinnace cannot fix it.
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
        # Readiness includes etcd. If discovery offers kinds that cannot be listed, the quota controller of a restarted
        # kube-controller-manager waits for them for ever, whereas it skips an unavailable APIService. Garbage collection works either way.
        readinessProbe:
          httpGet:
            scheme: HTTPS
            port: https
            path: /readyz
          periodSeconds: 2
          timeoutSeconds: 10
        resources:
          # No limit, because memory use grows with the number of objects. With a limit, the server refuses new objects at about
          # half of it.
          requests:
            cpu: 100m
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
