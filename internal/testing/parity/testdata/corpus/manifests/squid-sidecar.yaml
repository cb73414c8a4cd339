# A proxy per node with a second container that only reloads it.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: squid-sidecar
  labels:
    app: squid
    tier: egress
spec:
  selector:
    matchLabels:
      app: squid
      tier: egress
  template:
    metadata:
      labels:
        app: squid
        tier: egress
    spec:
      shareProcessNamespace: true
      containers:
      - name: squid
        image: registry.example.com/net/squid:6
        ports:
        - name: proxy
          containerPort: 3128
          hostPort: 3128
        readinessProbe:
          tcpSocket: {port: proxy}
        volumeMounts:
        - name: conf
          mountPath: /etc/squid
        - name: cache
          mountPath: /var/spool/squid
      - name: reload
        image: registry.example.com/net/inotify:1
        command: [inotify-reload, /etc/squid, squid]
        securityContext: {capabilities: {add: [SYS_PTRACE]}}
        volumeMounts:
        - name: conf
          mountPath: /etc/squid
          readOnly: true
      volumes:
      - name: conf
        configMap: {name: squid, items: [{key: squid.conf, path: squid.conf}, {key: allow.txt, path: lists/allow.txt, mode: 256}]}
      - name: cache
        emptyDir: {sizeLimit: 10Gi}
