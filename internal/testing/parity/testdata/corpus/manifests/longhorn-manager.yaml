# A storage manager: TLS from an optional secret, bidirectional mounts, an init container that waits.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: longhorn-manager
  labels: {app.kubernetes.io/name: longhorn, app.kubernetes.io/instance: longhorn, app: longhorn-manager}
spec:
  selector:
    matchLabels:
      app: longhorn-manager
  template:
    metadata:
      labels:
        app: longhorn-manager
    spec:
      containers:
      - name: longhorn-manager
        image: longhornio/longhorn-manager:v1.6.0
        imagePullPolicy: IfNotPresent
        securityContext: {privileged: true}
        command: [longhorn-manager, -d, daemon, --engine-image, "longhornio/longhorn-engine:v1.6.0"]
        ports: [{containerPort: 9500, name: manager}, {containerPort: 9501, name: conversion-wh}, {containerPort: 9502, name: admission-wh}]
        readinessProbe: {httpGet: {path: /v1/healthz, port: 9501, scheme: HTTPS}}
        volumeMounts: [{name: dev, mountPath: /host/dev/}, {name: proc, mountPath: /host/proc/}, {name: longhorn, mountPath: /var/lib/longhorn/, mountPropagation: Bidirectional}, {name: longhorn-grpc-tls, mountPath: /tls-files/}]
        env:
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.namespace
        - name: POD_IP
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: status.podIP
        - name: NODE_NAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: spec.nodeName
      volumes:
      - {name: dev, hostPath: {path: /dev/}}
      - {name: proc, hostPath: {path: /proc/}}
      - {name: longhorn, hostPath: {path: /var/lib/longhorn/}}
      - {name: longhorn-grpc-tls, secret: {secretName: longhorn-grpc-tls, optional: true}}
      serviceAccountName: longhorn-service-account
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: "100%"}}
