# An agent that needs its FQDN, with a custom resolver.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: fqdn-agent
  labels:
    app: fqdn-agent
spec:
  selector:
    matchLabels:
      app: fqdn-agent
  template:
    metadata:
      labels:
        app: fqdn-agent
    spec:
      setHostnameAsFQDN: true
      subdomain: agents
      dnsPolicy: None
      dnsConfig: {nameservers: [10.96.0.10, "fd00::a"], searches: [svc.cluster.local, example.com.], options: [{name: ndots, value: "2"}, {name: edns0}]}
      containers: [{name: c, image: "registry.example.com/app/agent:1", env: [{name: A, value: "$(B)"}, {name: B, value: b}]}]
