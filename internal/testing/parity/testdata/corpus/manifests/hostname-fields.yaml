# A manifest with mutually exclusive hostname fields (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: hostname-fields
spec:
  selector: {matchLabels: {app: hostname-fields}}
  template:
    metadata:
      labels:
        app: hostname-fields
    spec:
      setHostnameAsFQDN: true
      hostname: fixed
      subdomain: nodes
      hostnameOverride: other.example.com
      containers: [{name: c, image: "registry.example.com/app/c:1"}]
