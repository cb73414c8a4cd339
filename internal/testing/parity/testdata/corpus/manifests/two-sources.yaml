# A manifest with two sources in one volume (rejected).
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: two-sources
spec:
  selector:
    matchLabels:
      app: two-sources
  template:
    metadata:
      labels:
        app: two-sources
    spec:
      containers: [{name: c, image: "registry.example.com/app/c:1"}]
      volumes: [{name: v, emptyDir: {}, hostPath: {path: /x}}, {name: w, hostPath: {path: ""}}, {name: x, projected: {sources: [{secret: {name: a}, configMap: {name: b}}]}}]
