# A static provisioner for local disks, privileged on purpose.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: local-volume-provisioner
spec:
  selector: {matchLabels: {app: local-volume-provisioner}}
  template:
    metadata:
      labels:
        app: local-volume-provisioner
    spec:
      serviceAccountName: local-storage-admin
      containers:
      - image: "registry.k8s.io/sig-storage/local-volume-provisioner:v2.6.0"
        name: provisioner
        securityContext: {privileged: true}
        env:
        - {name: MY_NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: MY_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        ports: [{name: metrics, containerPort: 8080}]
        volumeMounts: [{name: provisioner-config, mountPath: /etc/provisioner/config, readOnly: true}, {mountPath: /mnt/fast-disks, name: fast-disks, mountPropagation: "HostToContainer"}]
      volumes:
      - {name: provisioner-config, configMap: {name: local-provisioner-config}}
      - {name: fast-disks, hostPath: {path: /mnt/fast-disks}}
