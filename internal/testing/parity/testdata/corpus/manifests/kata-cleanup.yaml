# A daemon with another runtime class and explicit overhead.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: kata-cleanup
spec:
  selector:
    matchLabels:
      app: kata-probe
  template:
    metadata:
      labels:
        app: kata-probe
    spec:
      runtimeClassName: kata-qemu
      overhead: {cpu: 250m, memory: 160Mi}
      containers: [{name: probe, image: "registry.example.com/probe:1", resources: {requests: {cpu: 100m}}}]
