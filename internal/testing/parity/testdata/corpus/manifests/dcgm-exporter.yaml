# A GPU exporter that mounts an undefined volume (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: dcgm-exporter
spec:
  selector: {matchLabels: {app.kubernetes.io/name: dcgm-exporter}}
  template:
    metadata:
      annotations:
        prometheus.io/scrape: "true"
      labels:
        app.kubernetes.io/name: dcgm-exporter
    spec:
      containers:
      - {name: exporter, image: "nvcr.io/nvidia/k8s/dcgm-exporter:3.3.5-3.4.0-ubuntu22.04", args: ["-f", /etc/dcgm-exporter/dcp-metrics-included.csv], securityContext: {runAsNonRoot: false, runAsUser: 0, capabilities: {add: [SYS_ADMIN]}}, ports: [{name: metrics, containerPort: 9400}], volumeMounts: [{name: pod-gpu-resources, readOnly: true, mountPath: /var/lib/kubelet/pod-resources}], livenessProbe: {httpGet: {path: /health, port: 9400}, initialDelaySeconds: 45, periodSeconds: 5}}
