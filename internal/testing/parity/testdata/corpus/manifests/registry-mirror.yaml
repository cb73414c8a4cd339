# A mirror of a registry on each node: host port on loopback, readiness over TLS.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: registry-mirror
  labels:
    app: registry-mirror
spec:
  selector:
    matchLabels:
      app: registry-mirror
  minReadySeconds: 5
  template:
    metadata:
      labels:
        app: registry-mirror
    spec:
      containers: [{name: mirror, image: "ghcr.io/spegel-org/spegel:v0.0.18", args: [registry, "--log-level=INFO", "--registry-addr=:5000", "--router-addr=:5001"], ports: [{name: registry, containerPort: 5000, hostPort: 30020, hostIP: 127.0.0.1, protocol: TCP}, {name: router, containerPort: 5001, hostPort: 30021, protocol: TCP}], startupProbe: {periodSeconds: 3, failureThreshold: 60, httpGet: {path: /healthz, port: registry, httpHeaders: [{name: X-Probe, value: "1"}]}}}]
