# An ingress with the same host port twice, in two protocols and then in one (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: haproxy-ingress
spec:
  selector: {matchLabels: {run: haproxy-ingress}}
  template:
    metadata:
      labels:
        run: haproxy-ingress
    spec:
      containers:
      - {name: haproxy, image: "haproxytech/kubernetes-ingress:1.11.0", ports: [{name: http, containerPort: 8080, hostPort: 80}, {name: quic, containerPort: 8443, hostPort: 80, protocol: UDP}, {name: stat, containerPort: 1024, hostPort: 1024}, {name: stat2, containerPort: 1025, hostPort: 1024}]}
