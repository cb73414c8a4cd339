# A driver installer with a very long startup and a drain before stop.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: nvidia-driver-daemonset
spec:
  selector: {matchLabels: {app: nvidia-driver-daemonset, app.kubernetes.io/component: nvidia-driver}}
  template:
    metadata:
      labels:
        app: nvidia-driver-daemonset
        app.kubernetes.io/component: nvidia-driver
    spec:
      tolerations: [{effect: NoSchedule, key: nvidia.com/gpu, operator: Exists}]
      nodeSelector: {nvidia.com/gpu.deploy.driver: "true"}
      hostPID: true
      hostIPC: true
      runtimeClassName: nvidia
      priorityClassName: system-node-critical
      initContainers:
      - name: k8s-driver-manager
        image: nvcr.io/nvidia/cloud-native/k8s-driver-manager:v0.6.5
        command: [driver-manager]
        args: [uninstall_driver]
        env: [{name: ENABLE_GPU_POD_EVICTION, value: 'true'}, {name: DRAIN_TIMEOUT_SECONDS, value: 0s}, {name: DRAIN_POD_SELECTOR_LABEL, value: ''}]
        securityContext: {privileged: true}
      containers:
      - name: nvidia-driver-ctr
        image: nvcr.io/nvidia/driver:535.161.07-ubuntu22.04
        command: [nvidia-driver]
        args: [init]
        startupProbe: {exec: {command: [sh, -c, 'nvidia-smi && touch /run/nvidia/validations/.driver-ctr-ready']}, failureThreshold: 120, initialDelaySeconds: 60, periodSeconds: 10, timeoutSeconds: 60}
        lifecycle: {preStop: {exec: {command: ['/bin/sh', '-c', 'rm -f /run/nvidia/validations/.driver-ctr-ready']}}}
        securityContext: {privileged: true, seLinuxOptions: {level: 's0'}}
        volumeMounts: [{name: run-nvidia, mountPath: /run/nvidia, mountPropagation: Bidirectional}, {name: firmware, mountPath: /lib/firmware}]
      volumes: [{name: run-nvidia, hostPath: {path: /run/nvidia, type: DirectoryOrCreate}}, {name: firmware, hostPath: {path: /run/nvidia/driver/lib/firmware, type: DirectoryOrCreate}}]
  updateStrategy: {type: OnDelete}
