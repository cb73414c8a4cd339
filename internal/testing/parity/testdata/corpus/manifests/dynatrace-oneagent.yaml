# A monitoring agent with host network, PID and IPC, a long grace period and architecture affinity.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: dynatrace-oneagent
spec:
  selector:
    matchLabels:
      dynatrace: oneagent
  template:
    metadata:
      labels:
        dynatrace: oneagent
        operator.dynatrace.com/instance: oneagent
    spec:
      hostNetwork: true
      hostPID: true
      hostIPC: false
      dnsPolicy: ClusterFirstWithHostNet
      terminationGracePeriodSeconds: 80
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions: [{key: beta.kubernetes.io/arch, operator: In, values: [amd64, arm64]}, {key: beta.kubernetes.io/os, operator: In, values: [linux]}]
            - matchExpressions: [{key: kubernetes.io/arch, operator: In, values: [amd64, arm64]}, {key: kubernetes.io/os, operator: In, values: [linux]}]
      containers:
      - name: dynatrace-oneagent
        image: docker.io/dynatrace/oneagent
        env: [{name: ONEAGENT_INSTALLER_SCRIPT_URL, value: "https://abc.live.example.com/api/v1/deployment/installer"}, {name: ONEAGENT_INSTALLER_SKIP_CERT_CHECK, value: "false"}]
        args: ["--set-app-log-content-access=true"]
        readinessProbe: {exec: {command: [/bin/sh, -c, 'grep -q oneagentwatchdo /proc/[0-9]*/stat']}, initialDelaySeconds: 30, periodSeconds: 30, timeoutSeconds: 1}
        resources: {requests: {cpu: 100m, memory: 512Mi}, limits: {cpu: 300m, memory: 1.5Gi}}
        securityContext: {privileged: true}
        volumeMounts: [{mountPath: /mnt/root, name: host-root}]
      volumes: [{name: host-root, hostPath: {path: /}}]
  minReadySeconds: 30
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 25%}}
