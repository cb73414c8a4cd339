# A patcher of the runtime's configuration that runs a heredoc through nsenter.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: containerd-config
  labels:
    app: containerd-config
spec:
  selector:
    matchLabels:
      app: containerd-config
  template:
    metadata:
      labels:
        app: containerd-config
    spec:
      hostPID: true
      initContainers:
      - name: patch
        image: docker.io/library/alpine:3.19
        securityContext: {privileged: true}
        command: [nsenter, --target, "1", --mount, --, sh, -euc]
        args:
        - |
          mkdir -p /etc/containerd/certs.d/docker.io
          cat > /etc/containerd/certs.d/docker.io/hosts.toml <<EOT
          server = "https://registry-1.docker.io"
          [host."http://127.0.0.1:30020"]
            capabilities = ["pull", "resolve"]
          EOT
      containers:
      - name: sleep
        image: registry.k8s.io/pause:3.9
        resources:
          limits: {cpu: 1m, memory: 4Mi}
