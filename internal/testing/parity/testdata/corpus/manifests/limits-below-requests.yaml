# A manifest whose limits are below its requests (rejected).
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: limits-below-requests
spec:
  selector:
    matchLabels:
      app: limits-below-requests
  template:
    metadata:
      labels:
        app: limits-below-requests
    spec:
      containers: [{name: c, image: "registry.example.com/app/c:1", resources: {limits: {cpu: 100m, memory: 128Mi}, requests: {cpu: 200m, memory: 128M}}}]
