# A tiny syslog forwarder, all tags, the docker socket, arguments on one line.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: logspout
  labels:
    name: logspout
spec:
  selector:
    matchLabels:
      name: logspout
  template:
    metadata:
      labels:
        name: logspout
    spec:
      containers:
      - {name: logspout, image: gliderlabs/logspout, command: [/bin/logspout, "syslog+tls://logs.example.com:6514"], volumeMounts: [{name: sock, mountPath: /tmp/docker.sock}], env: [{name: SYSLOG_FORMAT, value: rfc5424}, {name: ALLOW_TTY, value: ""}]}
      volumes: [{name: sock, hostPath: {path: /var/run/docker.sock, type: Socket}}]
