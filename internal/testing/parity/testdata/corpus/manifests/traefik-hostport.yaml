# An ingress with args in a block and a probe whose port is a number in quotes (rejected).
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: traefik-hostport
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: traefik
  template:
    metadata:
      labels:
        app.kubernetes.io/name: traefik
    spec:
      containers:
      - name: traefik
        image: traefik:v2.11
        args:
        - "--entryPoints.web.address=:8000/tcp"
        - "--entryPoints.websecure.address=:8443/tcp"
        - "--providers.kubernetesingress"
        ports: [{containerPort: 8000, hostPort: 80, name: web}, {containerPort: 8443, hostPort: 443, name: websecure}]
        readinessProbe: {httpGet: {path: /ping, port: traefik}, failureThreshold: 1}
        livenessProbe: {httpGet: {path: /ping, port: "9000"}, failureThreshold: 3}
        securityContext: {capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
