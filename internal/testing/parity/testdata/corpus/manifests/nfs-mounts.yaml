# A daemon that mounts an NFS share on every node, with a valid path and server.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: nfs-mounts
spec:
  selector:
    matchLabels:
      app: nfs-mounts
  template:
    metadata:
      labels:
        app: nfs-mounts
    spec:
      containers:
      - {name: keep, image: "registry.example.com/base/pause:3", volumeMounts: [{name: home, mountPath: /home, mountPropagation: Bidirectional}], securityContext: {privileged: true}}
      volumes: [{name: home, nfs: {server: nfs.example.com, path: /export/home, readOnly: true}}, {name: scratch, nfs: {server: 10.9.8.7, path: /export/scratch}}]
