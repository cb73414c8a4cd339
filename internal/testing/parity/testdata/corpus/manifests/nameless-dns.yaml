# A manifest with dnsPolicy None and no dnsConfig (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: nameless-dns
spec:
  selector: {matchLabels: {app: nameless-dns}}
  template:
    metadata:
      labels:
        app: nameless-dns
    spec:
      dnsPolicy: None
      containers: [{name: c, image: "registry.example.com/app/agent:1"}]
