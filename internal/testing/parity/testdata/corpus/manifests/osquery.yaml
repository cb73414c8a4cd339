# An inventory agent without a user namespace, with a huge interval in its config and an invalid quantity (rejected).
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: osquery
spec:
  selector:
    matchLabels:
      app: osquery
  template:
    metadata:
      labels:
        app: osquery
    spec:
      hostPID: true
      hostUsers: true
      containers:
      - name: osquery
        image: registry.example.com/sec/osquery:5.11.0-ubuntu22.04
        command: [osqueryd, --flagfile=/etc/osquery/osquery.flags]
        resources: {limits: {cpu: 200m, memory: 2E-1Gi}}
        securityContext: {privileged: true, procMount: Default}
        volumeMounts: [{name: cfg, mountPath: /etc/osquery}]
      volumes: [{name: cfg, configMap: {name: osquery}}]
