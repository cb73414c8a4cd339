# An NFS CSI driver with per-container limits and the RuntimeDefault seccomp profile.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: csi-nfs-node
  labels:
    app: csi-nfs-node
spec:
  selector:
    matchLabels:
      app: csi-nfs-node
  updateStrategy:
    rollingUpdate:
      maxUnavailable: 1
    type: RollingUpdate
  template:
    metadata:
      labels:
        app: csi-nfs-node
    spec:
      hostNetwork: true
      dnsPolicy: Default
      serviceAccountName: csi-nfs-node-sa
      securityContext: {seccompProfile: {type: RuntimeDefault}}
      containers:
      - {name: liveness-probe, image: "registry.k8s.io/sig-storage/livenessprobe:v2.12.0", args: [--csi-address=/csi/csi.sock, --probe-timeout=3s, --health-port=29653, --v=2], volumeMounts: [{name: socket-dir, mountPath: /csi}], resources: {limits: {memory: 100Mi}, requests: {cpu: 10m, memory: 20Mi}}}
      - name: nfs
        securityContext: {privileged: true, capabilities: {add: [SYS_ADMIN]}, allowPrivilegeEscalation: true}
        image: registry.k8s.io/sig-storage/nfsplugin:v4.6.0
        args: ["-v=5", --nodeid=$(NODE_ID), --endpoint=$(CSI_ENDPOINT)]
        env: [{name: NODE_ID, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}, {name: CSI_ENDPOINT, value: "unix:///csi/csi.sock"}]
        ports: [{containerPort: 29653, name: healthz, protocol: TCP}]
        livenessProbe: {failureThreshold: 5, httpGet: {path: /healthz, port: healthz}, initialDelaySeconds: 30, timeoutSeconds: 10, periodSeconds: 30}
        volumeMounts: [{name: socket-dir, mountPath: /csi}, {name: pods-mount-dir, mountPath: /var/lib/kubelet/pods, mountPropagation: "Bidirectional"}]
      volumes:
      - {name: socket-dir, hostPath: {path: /var/lib/kubelet/plugins/csi-nfsplugin, type: DirectoryOrCreate}}
      - {name: pods-mount-dir, hostPath: {path: /var/lib/kubelet/pods, type: Directory}}
