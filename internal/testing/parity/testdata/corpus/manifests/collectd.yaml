# A collector whose mount propagation needs a privileged container (rejected).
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
