# A self-made backup by cron in a loop, hostPath of a file, command with quotes in quotes.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: restic-nightly
  labels:
    app: restic
spec:
  selector:
    matchLabels:
      app: restic
  template:
    metadata:
      labels:
        app: restic
    spec:
      containers:
      - name: restic
        image: restic/restic:0.16.4
        command: ["/bin/sh", "-c", "while :; do restic backup --host \"$NODE\" /data --exclude='*.tmp' || echo \"failed: $?\"; sleep 86400; done"]
        envFrom: [{secretRef: {name: restic-env}}]
        env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}, {name: RESTIC_CACHE_DIR, value: /cache}]
        volumeMounts: [{name: etc, mountPath: /data/etc, readOnly: true}, {name: id, mountPath: /etc/machine-id, readOnly: true}, {name: cache, mountPath: /cache}]
      volumes: [{name: etc, hostPath: {path: /etc}}, {name: id, hostPath: {path: /etc/machine-id, type: File}}, {name: cache, emptyDir: {sizeLimit: 2Gi}}]
