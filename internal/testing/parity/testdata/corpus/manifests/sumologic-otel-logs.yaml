# An OpenTelemetry log collector: memory limiter by divisor, group of the file system.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: sumologic-otel-logs
spec:
  selector:
    matchLabels:
      app: sumologic-otelcol-logs
  template:
    metadata:
      labels:
        app: sumologic-otelcol-logs
    spec:
      securityContext: {fsGroup: 0, runAsGroup: 0, runAsUser: 0, fsGroupChangePolicy: OnRootMismatch}
      priorityClassName: collectors
      nodeSelector: {kubernetes.io/os: linux}
      containers:
      - name: otelcol
        image: "public.ecr.aws/sumologic/sumologic-otel-collector:0.92.0-sumo-0"
        args: ["--config=/etc/otelcol/config.yaml"]
        env:
        - {name: GOMEMLIMIT_MI, valueFrom: {resourceFieldRef: {containerName: otelcol, resource: limits.memory, divisor: 1Mi}}}
        - {name: CPUS, valueFrom: {resourceFieldRef: {resource: requests.cpu, divisor: 1m}}}
        - {name: DISK, valueFrom: {resourceFieldRef: {resource: limits.ephemeral-storage}}}
        ports: [{containerPort: 4318, name: otlphttp}, {containerPort: 24231, name: fluentd-metrics}]
        resources: {limits: {cpu: 1000m, memory: 1Gi, ephemeral-storage: 2Gi}, requests: {cpu: 100m, memory: 32Mi}}
        volumeMounts: [{name: filestorage, mountPath: /var/lib/storage/otc}, {name: otelcol-config, mountPath: /etc/otelcol}]
      initContainers:
      - name: changeowner
        image: public.ecr.aws/docker/library/busybox:1.36.1
        command: [sh, -c, "chown -R 0:0 /var/lib/storage/otc"]
        volumeMounts: [{name: filestorage, mountPath: /var/lib/storage/otc}]
      volumes:
      - {name: otelcol-config, configMap: {defaultMode: 420, name: sumologic-otelcol-logs, items: [{key: config.yaml, path: config.yaml}]}}
      - {name: filestorage, hostPath: {path: /var/lib/otc, type: DirectoryOrCreate}}
