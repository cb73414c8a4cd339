# A cloud device plugin for one node type, with hostPath /, Equal tolerations and an explicit priority.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: tpu-device-plugin
  labels:
    k8s-app: tpu-device-plugin
spec:
  selector:
    matchLabels:
      k8s-app: tpu-device-plugin
  updateStrategy: {type: RollingUpdate}
  template:
    metadata:
      labels:
        k8s-app: tpu-device-plugin
    spec:
      priorityClassName: system-node-critical
      priority: 2000001000
      affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: cloud.google.com/gke-tpu-accelerator, operator: Exists}]}]}}}
      tolerations: [{operator: Exists, effect: NoExecute}, {operator: Exists, effect: NoSchedule}, {key: google.com/tpu, operator: Equal, value: present, effect: NoSchedule}]
      hostNetwork: true
      containers:
      - {name: tpu-device-plugin, image: "registry.example.com/gke/tpu-device-plugin@sha256:4b825dc642cb6eb9a060e54bf8d69288fbee4904c0f1f9f1c3e6b1e4f7b7cafe", command: [/usr/bin/tpu_device_plugin, -v=3], securityContext: {privileged: true}, ports: [{containerPort: 2112, name: metrics}], resources: {requests: {cpu: 50m, memory: 30Mi}, limits: {memory: 50Mi}}}
