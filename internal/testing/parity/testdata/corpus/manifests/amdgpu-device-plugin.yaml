# A GPU device plugin with the critical-pod annotation and the kfd device.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: amdgpu-device-plugin
spec:
  selector: {matchLabels: {name: amdgpu-dp-ds}}
  template:
    metadata:
      annotations:
        scheduler.alpha.kubernetes.io/critical-pod: ""
      labels:
        name: amdgpu-dp-ds
    spec:
      nodeSelector: {kubernetes.io/arch: amd64}
      priorityClassName: system-node-critical
      tolerations: [{key: CriticalAddonsOnly, operator: Exists}]
      containers:
      - {image: rocm/k8s-device-plugin, name: amdgpu-dp-cntr, workingDir: /root, securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: ["ALL"]}}, volumeMounts: [{name: dp, mountPath: /var/lib/kubelet/device-plugins}, {name: sys, mountPath: /sys}]}
      volumes: [{name: dp, hostPath: {path: /var/lib/kubelet/device-plugins}}, {name: sys, hostPath: {path: /sys}}]
