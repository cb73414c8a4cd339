# A secrets CSI driver with one plugin per provider, a token request and a custom fsGroup.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: secrets-store-csi
  labels:
    app: secrets-store-csi-driver
spec:
  selector:
    matchLabels:
      app: secrets-store-csi-driver
  template:
    metadata:
      labels:
        app: secrets-store-csi-driver
      annotations:
        kubectl.kubernetes.io/default-container: secrets-store
    spec:
      serviceAccountName: secrets-store-csi-driver
      containers:
      - {name: node-driver-registrar, image: "registry.k8s.io/sig-storage/csi-node-driver-registrar:v2.10.0", args: [--v=5, --csi-address=/csi/csi.sock], imagePullPolicy: IfNotPresent, volumeMounts: [{name: plugin-dir, mountPath: /csi}]}
      - name: secrets-store
        image: registry.k8s.io/csi-secrets-store/driver:v1.4.2
        args: ["--endpoint=$(CSI_ENDPOINT)", "--nodeid=$(KUBE_NODE_NAME)", "--provider-volume=/var/run/secrets-store-csi-providers", "--metrics-addr=:8095", "--rotation-poll-interval=2m"]
        env: [{name: CSI_ENDPOINT, value: "unix:///csi/csi.sock"}, {name: KUBE_NODE_NAME, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: spec.nodeName}}}]
        securityContext: {privileged: true}
        ports: [{containerPort: 9808, name: healthz, protocol: TCP}, {containerPort: 8095, name: metrics, protocol: TCP}]
        volumeMounts: [{name: plugin-dir, mountPath: /csi}, {name: mountpoint-dir, mountPath: /var/lib/kubelet/pods, mountPropagation: Bidirectional}, {name: secrets, mountPath: /s, readOnly: true}]
      volumes:
      - {name: plugin-dir, hostPath: {path: /var/lib/kubelet/plugins/csi-secrets-store/, type: DirectoryOrCreate}}
      - {name: mountpoint-dir, hostPath: {path: /var/lib/kubelet/pods, type: DirectoryOrCreate}}
      - {name: secrets, csi: {driver: secrets-store.csi.k8s.io, readOnly: true, fsType: "", volumeAttributes: {secretProviderClass: node-agent}, nodePublishSecretRef: {name: creds}}}
