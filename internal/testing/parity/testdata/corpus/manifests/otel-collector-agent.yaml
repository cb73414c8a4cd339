# An OpenTelemetry agent: gRPC probe, six ports, resources that depend on limits.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: otel-collector-agent
spec:
  selector: {matchLabels: {app.kubernetes.io/name: opentelemetry-collector, component: agent-collector}}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: opentelemetry-collector
        component: agent-collector
    spec:
      containers:
      - name: opentelemetry-collector
        command: [/otelcol-k8s, --config=/conf/relay.yaml]
        image: "otel/opentelemetry-collector-k8s:0.95.0"
        ports:
        - {name: jaeger-compact, containerPort: 6831, protocol: UDP}
        - {name: jaeger-grpc, containerPort: 14250, protocol: TCP}
        - {name: jaeger-thrift, containerPort: 14268, protocol: TCP}
        - {name: otlp, containerPort: 4317, protocol: TCP}
        - {name: otlp-http, containerPort: 4318, protocol: TCP}
        - {name: zipkin, containerPort: 9411, protocol: TCP}
        env:
        - {name: MY_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: OTEL_RESOURCE_NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: K8S_POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
        - {name: APP_LABEL, valueFrom: {fieldRef: {fieldPath: "metadata.labels['app.kubernetes.io/name']"}}}
        - {name: TEAM, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['example.com/team']"}}}
        - name: GOMEMLIMIT
          value: "160MiB"
        livenessProbe:
          grpc: {port: 13133, service: health}
        readinessProbe:
          grpc: {port: 13133}
          initialDelaySeconds: 3
        resources: {limits: {cpu: 250m, memory: 512Mi}}
        volumeMounts: [{mountPath: /conf, name: opentelemetry-collector-configmap}]
      volumes:
      - {name: opentelemetry-collector-configmap, configMap: {name: otel-agent, items: [{key: relay, path: relay.yaml}]}}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 25%, maxUnavailable: 0}}
