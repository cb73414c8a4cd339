# A UDP tracing agent with port names of fifteen characters and more (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: jaeger-agent
  labels:
    app: jaeger-agent
spec:
  selector:
    matchLabels:
      app: jaeger-agent
  template:
    metadata:
      labels:
        app: jaeger-agent
    spec:
      containers: [{name: jaeger-agent, image: "jaegertracing/jaeger-agent:1.53", args: ["--reporter.grpc.host-port=dns:///jaeger-collector:14250"], ports: [{containerPort: 5775, protocol: UDP, name: zk-compact-trft}, {containerPort: 6831, protocol: UDP, name: jg-compact-thrift}, {containerPort: 14271, name: admin-http}]}]
