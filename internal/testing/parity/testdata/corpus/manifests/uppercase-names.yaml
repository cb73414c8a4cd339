# A manifest with invalid names and labels (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: uppercase-names
  labels:
    app: Uppercase-Names
spec:
  selector:
    matchLabels:
      app: Uppercase-Names
  template:
    metadata:
      labels:
        app: Uppercase-Names
    spec:
      containers: [{name: Main, image: " registry.example.com/app/c:1", ports: [{name: HTTP_PORT, containerPort: 80}], env: [{name: "1 BAD=NAME", value: x}]}]
