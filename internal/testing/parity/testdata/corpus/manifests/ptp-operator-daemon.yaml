# A PTP time daemon with the host network and a path that contains a colon.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: ptp-operator-daemon
spec:
  selector:
    matchLabels:
      app: linuxptp-daemon
  template:
    metadata:
      labels:
        app: linuxptp-daemon
    spec:
      hostNetwork: true
      hostPID: true
      containers: [{name: linuxptp, image: "registry.example.com/ran/linuxptp:4.14", securityContext: {privileged: true}, env: [{name: PLUGINS, value: e810}], volumeMounts: [{name: ptp, mountPath: "/dev/ptp0:rw"}]}]
      volumes: [{name: ptp, hostPath: {path: /dev/ptp0}}]
