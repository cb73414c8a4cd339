# An unfinished manifest without containers (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: no-containers
  labels:
    app: no-containers
spec:
  selector:
    matchLabels:
      app: no-containers
  template:
    metadata:
      labels:
        app: no-containers
    spec:
      containers: []
