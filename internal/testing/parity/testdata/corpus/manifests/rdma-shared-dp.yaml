# An RDMA plugin: host network, a fraction of a device (rejected).
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: rdma-shared-dp
spec:
  selector:
    matchLabels:
      name: rdma-shared-dp-ds
  template:
    metadata:
      labels:
        name: rdma-shared-dp-ds
    spec:
      hostNetwork: true
      priorityClassName: system-node-critical
      containers:
      - {image: ghcr.io/mellanox/k8s-rdma-shared-dev-plugin, name: k8s-rdma-shared-dp-ds, imagePullPolicy: IfNotPresent, securityContext: {privileged: true}, resources: {limits: {rdma/hca: 0.5}}, volumeMounts: [{name: device-plugin, mountPath: /var/lib/kubelet/, readOnly: false}]}
      volumes: [{name: device-plugin, hostPath: {path: /var/lib/kubelet/}}]
