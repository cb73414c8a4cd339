# A manifest with ".." in a host path and a subPath (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: hostpath-backsteps
spec:
  selector: {matchLabels: {app: backsteps}}
  template:
    metadata:
      labels:
        app: backsteps
    spec:
      containers: [{name: c, image: "registry.example.com/app/c:1", volumeMounts: [{name: h, mountPath: /h, subPath: ../etc}]}]
      volumes: [{name: h, hostPath: {path: /var/../etc}}]
