# A time daemon with prefixed capabilities, a read-only file system and half a CPU.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: chrony
spec:
  selector: {matchLabels: {app: chrony}}
  template:
    metadata:
      labels:
        app: chrony
    spec:
      hostNetwork: true
      containers: [{name: chronyd, image: "registry.example.com/base/chrony:4.5", args: ["-d", "-x"], securityContext: {capabilities: {add: [CAP_SYS_TIME]}, readOnlyRootFilesystem: true}, resources: {limits: {cpu: 500m, memory: 32Mi}, requests: {cpu: 1m, memory: 4096k}}}]
