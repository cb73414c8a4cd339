# A benchmark with a Job's restartPolicy (rejected).
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: kube-bench
spec:
  selector: {matchLabels: {app: kube-bench}}
  template:
    metadata:
      labels:
        app: kube-bench
    spec:
      hostPID: true
      restartPolicy: OnFailure
      containers:
      - {name: kube-bench, image: "aquasec/kube-bench:v0.7.2", command: [kube-bench, node, --json], volumeMounts: [{name: var-lib-kubelet, mountPath: /var/lib/kubelet, readOnly: true}]}
      volumes: [{name: var-lib-kubelet, hostPath: {path: /var/lib/kubelet}}]
