# A loop that writes /etc/hosts, with an HTTP lifecycle hook and an empty handler (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: dns-autohosts
spec:
  selector: {matchLabels: {app: dns-autohosts}}
  template:
    metadata:
      labels:
        app: dns-autohosts
    spec:
      containers:
      - name: hosts
        image: registry.example.com/net/autohosts:0.3
        lifecycle:
          postStart:
            httpGet: {path: hook, port: 8080}
          preStop: {}
        volumeMounts:
        - {name: hosts, mountPath: /host-etc-hosts}
      volumes:
      - name: hosts
        hostPath: {path: /etc/hosts, type: File}
