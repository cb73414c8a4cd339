# A tuner in a loop: sysctls of the pod with dots and slashes, one that the host network forbids (rejected).
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: sysctl-tuner
spec:
  selector:
    matchLabels:
      app: sysctl-tuner
  template:
    metadata:
      labels:
        app: sysctl-tuner
    spec:
      hostNetwork: true
      securityContext: {sysctls: [{name: net.core.somaxconn, value: "1024"}, {name: kernel/shm_rmid_forced, value: "1"}]}
      containers: [{name: tune, image: "busybox", command: [sh, -c, "sysctl -w vm.max_map_count=262144 && sleep infinity"], securityContext: {privileged: true}}]
