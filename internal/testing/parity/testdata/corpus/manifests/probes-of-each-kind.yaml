# A manifest with every kind of probe, one of which has two handlers (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: probes-of-each-kind
  labels:
    app: probes
spec:
  selector:
    matchLabels:
      app: probes
  template:
    metadata:
      labels:
        app: probes
    spec:
      containers:
      - {name: a, image: "registry.example.com/app/a:1", livenessProbe: {exec: {command: ["true"]}}, readinessProbe: {tcpSocket: {port: 80}}, startupProbe: {grpc: {port: 9000, service: ""}}}
      - {name: b, image: "registry.example.com/app/b:1", livenessProbe: {httpGet: {port: 80}, tcpSocket: {port: 80}, successThreshold: 2}}
