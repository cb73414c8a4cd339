# A tuner that needs only a privileged shell, cpu as a negative number (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: thp-disable
  labels:
    app: thp-disable
spec:
  selector:
    matchLabels:
      app: thp-disable
  template:
    metadata:
      labels:
        app: thp-disable
    spec:
      containers: [{name: thp, image: "alpine:3", command: [sh, -c, "echo never > /sys/kernel/mm/transparent_hugepage/enabled; sleep 1d"], securityContext: {privileged: true}, resources: {requests: {cpu: -100m}}}]
