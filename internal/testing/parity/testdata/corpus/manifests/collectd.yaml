# like a collector with a mount propagation that needs privileges, which is refused
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: collectd
spec:
  selector:
    matchLabels:
      app: collectd
  template:
    metadata:
      labels:
        app: collectd
    spec:
      containers: [{name: collectd, image: "registry.example.com/mon/collectd:5.12", volumeMounts: [{name: mnt, mountPath: /host, mountPropagation: Bidirectional}]}]
      volumes: [{name: mnt, hostPath: {path: /}}]
