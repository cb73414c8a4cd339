# A manifest with a duplicate volume and a duplicate mount path (rejected).
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: many-volumes-same-name
spec:
  selector:
    matchLabels:
      app: many-volumes
  template:
    metadata:
      labels:
        app: many-volumes
    spec:
      containers: [{name: c, image: "registry.example.com/app/c:1", volumeMounts: [{name: v, mountPath: /a}, {name: v, mountPath: /a}]}]
      volumes: [{name: v, emptyDir: {}}, {name: v, configMap: {name: x}}]
