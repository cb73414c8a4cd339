# An old storage daemon with dozens of host paths and systemctl probes.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: glusterfs
  annotations:
    description: GlusterFS DaemonSet
    tags: glusterfs
spec:
  selector: {matchLabels: {glusterfs: pod}}
  template:
    metadata:
      labels:
        glusterfs: pod
        glusterfs-node: pod
    spec:
      nodeSelector: {storagenode: glusterfs}
      hostNetwork: true
      containers:
      - image: gluster/gluster-centos:gluster4u0_centos7
        imagePullPolicy: IfNotPresent
        name: glusterfs
        env: [{name: HOST_DEV_DIR, value: "/mnt/host-dev"}, {name: GLUSTER_BLOCKD_STATUS_PROBE_ENABLE, value: "1"}]
        resources: {requests: {memory: 100Mi, cpu: 100m}}
        volumeMounts:
        - {name: glusterfs-heketi, mountPath: /var/lib/heketi}
        - {name: glusterfs-run, mountPath: /run}
        - {name: glusterfs-lvm, mountPath: /run/lvm}
        - {name: glusterfs-dev, mountPath: /mnt/host-dev}
        - {name: glusterfs-cgroup, mountPath: /sys/fs/cgroup}
        - name: kernel-modules
          mountPath: /lib/modules
          readOnly: true
        securityContext: {capabilities: {}, privileged: true}
        readinessProbe: {timeoutSeconds: 3, initialDelaySeconds: 40, exec: {command: ["/bin/bash", "-c", "if command -v /usr/local/bin/status-probe.sh; then /usr/local/bin/status-probe.sh readiness; else systemctl status glusterd.service; fi"]}, periodSeconds: 25, successThreshold: 1, failureThreshold: 50}
      volumes:
      - {name: glusterfs-heketi, hostPath: {path: "/var/lib/heketi"}}
      - {name: glusterfs-run}
      - name: glusterfs-lvm
        hostPath: {path: /run/lvm}
      - name: glusterfs-dev
        hostPath: {path: /dev}
      - name: glusterfs-cgroup
        hostPath: {path: /sys/fs/cgroup}
      - name: kernel-modules
        hostPath: {path: /usr/lib/modules}
