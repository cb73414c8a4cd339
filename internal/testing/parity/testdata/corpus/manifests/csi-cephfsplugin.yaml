# A shared file system CSI driver with hostPID, a map of secrets and metrics on the host IP.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: csi-cephfsplugin
  labels:
    app: csi-cephfsplugin
spec:
  selector:
    matchLabels:
      app: csi-cephfsplugin
  template:
    metadata:
      labels:
        app: csi-cephfsplugin
    spec:
      serviceAccountName: cephfs-csi-nodeplugin
      priorityClassName: system-node-critical
      hostNetwork: true
      hostPID: true
      dnsPolicy: ClusterFirstWithHostNet
      securityContext: {}
      containers:
      - name: csi-cephfsplugin
        securityContext: {privileged: true, capabilities: {add: ["SYS_ADMIN"]}, allowPrivilegeEscalation: true}
        image: quay.io/cephcsi/cephcsi:v3.10.2
        args: ["--nodeid=$(NODE_ID)", "--type=cephfs", "--nodeserver=true", "--endpoint=$(CSI_ENDPOINT)", "--v=5", "--drivername=cephfs.csi.ceph.com", "--enableprofiling=false"]
        env:
        - name: POD_IP
          valueFrom:
            fieldRef:
              fieldPath: status.podIP
        - name: NODE_ID
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: CSI_ENDPOINT
          value: "unix:///csi/csi.sock"
        imagePullPolicy: "IfNotPresent"
        volumeMounts:
        - name: socket-dir
          mountPath: /csi
        - name: mountpoint-dir
          mountPath: /var/lib/kubelet/pods
          mountPropagation: Bidirectional
        - name: plugin-dir
          mountPath: /var/lib/kubelet/plugins
          mountPropagation: Bidirectional
        - name: ceph-csi-config
          mountPath: /etc/ceph-csi-config/
        - name: keys-tmp-dir
          mountPath: /tmp/csi/keys
      - name: driver-registrar
        image: registry.k8s.io/sig-storage/csi-node-driver-registrar:v2.10.0
        securityContext: {privileged: true}
        args: ["--v=1", "--csi-address=/csi/csi.sock", "--kubelet-registration-path=/var/lib/kubelet/plugins/cephfs.csi.ceph.com/csi.sock"]
        volumeMounts:
        - name: socket-dir
          mountPath: /csi
        - name: registration-dir
          mountPath: /registration
      - name: liveness-prometheus
        image: quay.io/cephcsi/cephcsi:v3.10.2
        args: ["--type=liveness", "--endpoint=$(CSI_ENDPOINT)", "--metricsport=8681", "--metricspath=/metrics", "--polltime=60s", "--timeout=3s"]
        env: [{name: CSI_ENDPOINT, value: "unix:///csi/csi.sock"}]
        volumeMounts: [{name: socket-dir, mountPath: /csi}]
      volumes:
      - name: socket-dir
        hostPath:
          path: /var/lib/kubelet/plugins/cephfs.csi.ceph.com/
          type: DirectoryOrCreate
      - name: registration-dir
        hostPath:
          path: /var/lib/kubelet/plugins_registry/
          type: Directory
      - name: mountpoint-dir
        hostPath:
          path: /var/lib/kubelet/pods
          type: DirectoryOrCreate
      - name: plugin-dir
        hostPath:
          path: /var/lib/kubelet/plugins
          type: Directory
      - {name: ceph-csi-config, projected: {sources: [{configMap: {name: ceph-csi-config, items: [{key: config.json, path: config.json}]}}, {configMap: {name: ceph-csi-encryption-kms-config, optional: true}}]}}
      - name: keys-tmp-dir
        emptyDir: {medium: "Memory"}
