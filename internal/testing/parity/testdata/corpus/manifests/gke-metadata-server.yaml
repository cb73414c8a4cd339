# A cloud metadata server that tolerates every taint, with CPU quantities with and without the m suffix.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: gke-metadata-server
  labels:
    k8s-app: gke-metadata-server
spec:
  selector:
    matchLabels:
      k8s-app: gke-metadata-server
  template:
    metadata:
      labels:
        k8s-app: gke-metadata-server
      annotations:
        components.gke.io/component-name: gke-metadata-server
        kubectl.kubernetes.io/last-applied-configuration: "{}"
    spec:
      hostNetwork: true
      dnsPolicy: Default
      containers: [{name: gke-metadata-server, image: "registry.example.com/gke/metadata-server:0.4", command: [/gke-metadata-server, --logtostderr], ports: [{name: metrics, containerPort: 989, protocol: TCP}, {name: alts, containerPort: 987}], livenessProbe: {httpGet: {host: 127.0.0.1, path: /healthz, port: 989}, initialDelaySeconds: 30}, resources: {limits: {cpu: 100m, memory: 100Mi}, requests: {cpu: 100m, memory: 100Mi}}, securityContext: {privileged: true, readOnlyRootFilesystem: true}}]
      priorityClassName: system-node-critical
