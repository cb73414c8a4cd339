# An inference server on every GPU node: extended resources, shared memory, long startup.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: two-gpus
spec:
  selector: {matchLabels: {app: two-gpus}}
  template:
    metadata:
      labels:
        app: two-gpus
    spec:
      nodeSelector: {accelerator: a100}
      containers:
      - {name: serve, image: "registry.example.com/ml/serve:24.01", args: ["--model-repository=/models"], resources: {limits: {nvidia.com/gpu: 2, cpu: "8", memory: 64Gi, ephemeral-storage: 100Gi}}, volumeMounts: [{name: shm, mountPath: /dev/shm}], startupProbe: {httpGet: {path: /v2/health/ready, port: 8000}, failureThreshold: 60, periodSeconds: 10}, ports: [{containerPort: 8000, name: http}, {containerPort: 8001, name: grpc}]}
      volumes: [{name: shm, emptyDir: {medium: Memory, sizeLimit: 16Gi}}]
