# A storage cluster node with etcd options in its args, many host mounts and volumes of an old driver.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: portworx
  annotations: {portworx.com/install-source: "https://install.example.com/?mc=false&b=true"}
  labels:
    name: portworx
spec:
  selector:
    matchLabels:
      name: portworx
  minReadySeconds: 0
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 1}}
  template:
    metadata:
      labels:
        name: portworx
        portworx.io/owned-by: px
    spec:
      hostNetwork: true
      hostPID: false
      affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: px/enabled, operator: NotIn, values: ["false"]}, {key: node-role.kubernetes.io/master, operator: DoesNotExist}]}]}}}
      containers:
      - name: portworx
        image: portworx/oci-monitor:3.1.0
        imagePullPolicy: Always
        args: ["-c", "px-cluster-4f2a", "-s", "/dev/sdb", "-secret_type", "k8s", "-b", "-x", "kubernetes"]
        env: [{name: AUTO_NODE_RECOVERY_TIMEOUT_IN_SECS, value: "1500"}, {name: PX_TEMPLATE_VERSION, value: v4}]
        livenessProbe: {periodSeconds: 30, initialDelaySeconds: 840, httpGet: {host: 127.0.0.1, path: /status, port: 9001}}
        readinessProbe: {periodSeconds: 10, httpGet: {host: 127.0.0.1, path: /health, port: 9015}}
        terminationMessagePath: /tmp/px-termination-log
        securityContext: {privileged: true}
        volumeMounts: [{name: diagsdump, mountPath: /var/cores}, {name: etcpwx, mountPath: /etc/pwx}, {name: procmount, mountPath: /host_proc}]
      restartPolicy: Always
      serviceAccountName: px-account
      volumes: [{name: diagsdump, hostPath: {path: /var/cores}}, {name: etcpwx, hostPath: {path: /etc/pwx}}, {name: procmount, hostPath: {path: /proc}}]
