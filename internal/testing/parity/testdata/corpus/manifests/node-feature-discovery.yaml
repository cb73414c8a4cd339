# A labeller of nodes: five host directories, metrics, a seccomp profile of a file.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: node-feature-discovery
spec:
  selector:
    matchLabels:
      app: nfd-worker
  template:
    metadata:
      labels:
        app: nfd-worker
    spec:
      dnsPolicy: ClusterFirstWithHostNet
      containers:
      - name: nfd-worker
        image: registry.k8s.io/nfd/node-feature-discovery:v0.15.1
        command: [nfd-worker]
        args: ["-metrics=8081"]
        ports: [{name: metrics, containerPort: 8081}]
        env: [{name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: ["ALL"]}, readOnlyRootFilesystem: true, runAsNonRoot: true, seccompProfile: {type: Localhost, localhostProfile: profiles/nfd.json}}
        volumeMounts: [{name: host-boot, mountPath: /host-boot, readOnly: true}, {name: host-os-release, mountPath: /host-etc/os-release, readOnly: true}, {name: source-d, mountPath: /etc/kubernetes/node-feature-discovery/source.d/, readOnly: true}]
      volumes: [{name: host-boot, hostPath: {path: /boot}}, {name: host-os-release, hostPath: {path: /etc/os-release}}, {name: source-d, hostPath: {path: /etc/kubernetes/node-feature-discovery/source.d/}}]
