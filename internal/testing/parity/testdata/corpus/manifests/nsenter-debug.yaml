# A debugging DaemonSet with an ephemeral container in its template (rejected).
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: nsenter-debug
spec:
  selector:
    matchLabels:
      app: nsenter-debug
  template:
    metadata:
      labels:
        app: nsenter-debug
    spec:
      shareProcessNamespace: true
      containers: [{name: main, image: "registry.example.com/base/pause:3"}]
      ephemeralContainers: [{name: debugger, image: "busybox", command: [sh], targetContainerName: main}]
