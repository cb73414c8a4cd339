# A scanner's collector: hardened, a deadline that a DaemonSet may not have (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: trivy-node-collector
  labels:
    app: node-collector
spec:
  selector:
    matchLabels:
      app: node-collector
  template:
    metadata:
      labels:
        app: node-collector
    spec:
      activeDeadlineSeconds: 600
      automountServiceAccountToken: true
      hostPID: true
      securityContext: {runAsGroup: 0, runAsUser: 0, seccompProfile: {type: RuntimeDefault}}
      containers:
      - {name: node-collector, image: "ghcr.io/aquasecurity/node-collector:0.1.1", args: [k8s, --node, $(NODE)], securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [all]}, privileged: false, readOnlyRootFilesystem: true}, resources: {limits: {cpu: 100m, memory: 100M}, requests: {cpu: 50m, memory: 50M}}}
