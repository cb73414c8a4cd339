# A Windows daemon that wants a host process without the host's network (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: host-process-mixed
  labels:
    app: host-process-mixed
spec:
  selector:
    matchLabels:
      app: host-process-mixed
  template:
    metadata:
      labels:
        app: host-process-mixed
    spec:
      securityContext: {windowsOptions: {hostProcess: true}}
      containers: [{name: a, image: "registry.example.com/win/hp:1"}, {name: b, image: "registry.example.com/win/hp:1", securityContext: {windowsOptions: {hostProcess: false}}}]
