# A small exporter written with shorthand notation and CPU in exponent form.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: kube-state-lite
spec:
  selector: {matchLabels: {app: kube-state-lite}}
  template:
    metadata:
      labels:
        app: kube-state-lite
    spec:
      containers: [{name: c, image: "registry.example.com/mon/lite:0", resources: {limits: {cpu: 1E0, memory: 1e9}, requests: {cpu: 1500u, memory: 999999999}}}]
