# A manifest with YAML anchors and aliases.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: anchors
  labels:
    app: anchors
spec:
  selector:
    matchLabels:
      app: anchors
  template:
    metadata:
      labels:
        app: anchors
    spec:
      containers:
      - name: a
        image: registry.example.com/app/a:1
        resources: &small
          requests: {cpu: 10m, memory: 16Mi}
        env: &env
        - {name: LEVEL, value: info}
      - name: b
        image: registry.example.com/app/b:1
        resources: *small
        env: *env
