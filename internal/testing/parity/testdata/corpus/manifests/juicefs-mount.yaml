# A file system client with block devices of the host and two mounts at one path (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: juicefs-mount
  labels:
    app: juicefs
spec:
  selector:
    matchLabels:
      app: juicefs
  template:
    metadata:
      labels:
        app: juicefs
    spec:
      containers:
      - name: mount
        image: juicedata/mount:ce-v1.1.2
        command: [juicefs, mount, $(META), /jfs]
        env: [{name: META, valueFrom: {secretKeyRef: {name: juicefs, key: metaurl}}}]
        securityContext: {privileged: true}
        volumeMounts: [{name: jfs, mountPath: /jfs, mountPropagation: Bidirectional}, {name: jfs, mountPath: /jfs}, {name: fuse, mountPath: /dev/fuse}]
      volumes: [{name: jfs, hostPath: {path: /mnt/jfs, type: DirectoryOrCreate}}, {name: fuse, hostPath: {path: /dev/fuse, type: CharDevice}}, {name: disk, hostPath: {path: /dev/nvme1n1, type: BlockDevice}}]
