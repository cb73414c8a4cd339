# A device manager for the edge: a text config, default of the host name.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: smarter-device-manager
spec:
  selector:
    matchLabels:
      name: smarter-device-manager
  template:
    metadata:
      labels:
        name: smarter-device-manager
    spec:
      hostname: smarter-device-management
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      priorityClassName: "system-node-critical"
      nodeSelector: {smarter-device-manager: enabled}
      terminationGracePeriodSeconds: 30
      containers:
      - {name: smarter-device-manager, image: "ghcr.io/smarter-project/smarter-device-manager:v1.20.11", imagePullPolicy: IfNotPresent, securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: ["ALL"]}}, resources: {limits: {cpu: 100m, memory: 15Mi}, requests: {cpu: 10m, memory: 15Mi}}, volumeMounts: [{name: dev-dir, mountPath: /dev}, {name: config, mountPath: /root/config}]}
      volumes: [{name: dev-dir, hostPath: {path: /dev}}, {name: config, configMap: {name: smarter-device-manager}}]
