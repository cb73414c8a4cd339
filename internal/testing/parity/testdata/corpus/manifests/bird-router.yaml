# A BGP daemon with its configuration in a block of text and an SCTP port.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: bird-router
spec:
  selector:
    matchLabels:
      app: bird-router
  template:
    metadata:
      labels:
        app: bird-router
    spec:
      containers:
      - name: bird
        image: registry.example.com/net/bird:2.0.12
        ports: [{containerPort: 179, hostPort: 179, name: bgp, hostIP: 10.1.2.3}, {containerPort: 3784, protocol: UDP, name: bfd}, {containerPort: 36412, protocol: SCTP}]
        command: [/bin/sh, -ec]
        args:
        - |
          cat >/run/bird.conf <<END
          router id $(HOST_IP);
          protocol device { scan time 10; }
          protocol bgp uplink {
            local as 64512;
            neighbor 10.1.0.1 as 64513;
            ipv4 { import none; export where net ~ [ 10.32.0.0/12+ ]; };
          }
          END
          exec bird -f -c /run/bird.conf
        env:
        - name: HOST_IP
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: status.hostIP
        - name: HOST_IPS
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: status.hostIPs
        - name: POD_IPS
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: status.podIPs
        tty: true
        stdin: true
        stdinOnce: true
        volumeMounts: [{name: run, mountPath: /run}]
      volumes: [{name: run, emptyDir: {medium: Memory, sizeLimit: 1Mi}}]
