# A self-made relay: UDP and TCP on one host port, configuration by a heredoc.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: rsyslog-relay
spec:
  selector:
    matchLabels:
      app: rsyslog-relay
  template:
    metadata:
      labels:
        app: rsyslog-relay
    spec:
      hostname: relay
      subdomain: logs
      containers:
      - name: rsyslog
        image: registry.example.com/infra/rsyslog:8
        ports: [{name: syslog-udp, containerPort: 514, hostPort: 514, protocol: UDP}, {name: syslog-tcp, containerPort: 514, hostPort: 514, protocol: TCP}]
        command: ["/bin/bash", "-c"]
        args:
        - |-
          cat >/etc/rsyslog.conf <<'EOC'
          module(load="imudp")
          module(load="imtcp")
          input(type="imudp" port="514")
          input(type="imtcp" port="514")
          *.* action(type="omfwd" target="10.20.0.9" port="6514" protocol="tcp")
          EOC
          exec rsyslogd -n
