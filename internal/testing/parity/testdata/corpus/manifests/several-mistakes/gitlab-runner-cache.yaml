# A helper whose image tag is a number and whose arguments are numbers and booleans (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: gitlab-runner-cache
  labels:
    app: runner-cache
spec:
  selector:
    matchLabels:
      app: runner-cache
  template:
    metadata:
      labels:
        app: runner-cache
    spec:
      containers: [{name: c, image: 12, args: [1, true]}]
