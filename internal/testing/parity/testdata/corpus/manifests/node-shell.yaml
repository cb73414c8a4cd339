# A debugging shell with a TTY, nsenter and all host namespaces.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: node-shell
spec:
  selector:
    matchLabels:
      app: node-shell
  template:
    metadata:
      labels:
        app: node-shell
    spec:
      hostPID: true
      hostNetwork: true
      hostIPC: true
      nodeName: ip-10-0-0-1.ec2.internal
      enableServiceLinks: false
      containers: [{name: shell, image: "docker.io/library/alpine:3.19", command: [nsenter], args: ["-t", "1", "-m", "-u", "-i", "-n", sleep, "14000"], stdin: true, tty: true, securityContext: {privileged: true}}]
